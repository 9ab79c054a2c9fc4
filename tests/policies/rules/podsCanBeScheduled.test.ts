import { podsCanBeScheduled } from "../../../policies/rules/placement/podsCanBeScheduled";
import { type Subject, unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import {
  avoiding,
  claim,
  claimSpec,
  compliantCluster,
  configuration,
  deployment,
  hostnames,
  manifest,
  mounting,
  onSite,
  release,
  requiring,
} from "../subjects";

const on = (name: string) => ({ nodeSelector: { "kubernetes.io/hostname": name } });
/** The cluster with taints on the home control plane and the GPU node, as the program sets them. */
const tainted: readonly Subject[] = [
  ...compliantCluster,
  configuration("vps-0", ["cluster: { allowSchedulingOnControlPlanes: true }"]),
  configuration("home-0", ["cluster: { allowSchedulingOnControlPlanes: false }"]),
  configuration("gpu-0", [
    'machine: { kubelet: { extraConfig: { registerWithTaints: [{ key: nvidia.com/gpu, value: "true", effect: NoSchedule }] } } }',
  ]),
];
const gpu = { key: "nvidia.com/gpu", operator: "Exists" };
const apart = avoiding({});
const web = (actual: string, expected: string): string =>
  `Deployment 'apps/web': ${actual}, expected ${expected}`;

describeRule(podsCanBeScheduled, {
  accepts: [
    { of: "pods of a node", resources: [...tainted, deployment("web", on("vps-0"))] },
    {
      of: "pods that tolerate the taint of their node",
      resources: [
        ...tainted,
        deployment("a", { ...on("gpu-0"), tolerations: [gpu] }),
        deployment("b", { ...on("gpu-0"), tolerations: [{ key: gpu.key, value: "true" }] }),
        deployment("c", { ...on("home-0"), tolerations: [{ operator: "Exists" }] }),
      ],
    },
    {
      of: "a DaemonSet without nodes",
      resources: [
        ...tainted,
        manifest("apps/v1:DaemonSet", "d", { spec: { template: { spec: on("no-such-node") } } }),
      ],
    },
    {
      of: "a node name without a claim, or with an existing volume",
      resources: [
        ...tainted,
        claim("d", { ...claimSpec(""), volumeName: "nfs" }),
        deployment("a", { nodeName: "vps-0" }),
        deployment("b", { nodeName: "vps-0", ...mounting("d") }),
      ],
    },
    {
      of: "a replica for each node",
      resources: [...tainted, deployment("web", { affinity: apart }, { replicas: 3 })],
    },
    ...[
      { labelSelector: { matchLabels: { app: "db" } } },
      { labelSelector: undefined },
      { namespaces: ["other"] },
      { matchLabelKeys: ["apps.kubernetes.io/pod-index"] },
    ].map((term) => ({
      of: `many replicas that avoid only other pods by ${JSON.stringify(term)}`,
      resources: [...tainted, deployment("web", { affinity: avoiding(term) }, { replicas: 9 })],
    })),
    ...[
      { nodeName: "" },
      { nodeName: "gpu-0", affinity: apart },
      { nodeSelector: { "beta.kubernetes.io/os": "linux" } },
      { ...on("gpu-0"), tolerations: [{ key: "", operator: "Exists" }] },
      { ...on("gpu-0"), schedulerName: "other" },
      { ...on("gpu-0"), runtimeClassName: "own" },
    ].map((spec) => ({
      of: JSON.stringify(spec),
      resources: [
        ...tainted,
        manifest("node.k8s.io/v1:RuntimeClass", "own", { scheduling: { tolerations: [gpu] } }),
        deployment("web", spec, { replicas: 2 }),
      ],
    })),
    {
      of: "a label in the arguments of the kubelet",
      resources: [
        ...tainted,
        configuration("worker-0", ["machine: {kubelet: {extraArgs: {node-labels: 'a=b,c=d'}}}"]),
        deployment("web", { nodeSelector: { c: "d" } }),
      ],
    },
    { of: "a program without nodes", resources: [deployment("web", on("anything"))] },
  ],
  reports: [
    {
      of: "a selector that matches no node",
      resources: [...compliantCluster, deployment("web", { nodeSelector: { disktype: "ssd" } })],
      findings: [
        web('spec.template.spec.nodeSelector {"disktype":"ssd"} matches no node', "a node"),
      ],
    },
    {
      of: "an affinity that matches no node",
      resources: [
        ...compliantCluster,
        deployment("web", { affinity: requiring(hostnames("vps-7")) }),
      ],
      findings: [web("spec.template.spec.affinity matches no node", "a node")],
    },
    {
      of: "a selector in the values of a chart",
      resources: [...compliantCluster, release("gitea", { nodeSelector: { disktype: "ssd" } })],
      findings: [
        `release 'gitea' Deployment 'gitea': values.nodeSelector {"disktype":"ssd"} matches no node, expected a node`,
      ],
    },
    ...["home-0", "gpu-0"].map((name) => ({
      of: `pods for the tainted node ${name}`,
      resources: [...tainted, deployment("web", on(name))],
      findings: [
        web(`matches only ${name}, which accept no ordinary pods`, "a node without taints"),
      ],
    })),
    {
      of: "a node name with a claim that needs the scheduler",
      resources: [
        ...compliantCluster,
        claim("d", claimSpec("proxmox")),
        deployment("web", { nodeName: "worker-0", ...mounting("d") }),
      ],
      findings: [
        web(
          `spec.template.spec.nodeName "worker-0" bypasses the scheduler, which creates the volume of claim 'd'`,
          "a node selector",
        ),
      ],
    },
    {
      of: "more replicas than nodes",
      resources: [
        ...tainted,
        deployment("web", { ...onSite("vps"), affinity: apart }, { replicas: 3 }),
      ],
      findings: [web("has 3 replicas that never share a node, and 2 nodes", "2 replicas at most")],
    },
  ],
  leavesUnchecked: [
    {
      of: "an unknown selector",
      resources: [...compliantCluster, deployment("web", { nodeSelector: unknown })],
    },
  ],
});
