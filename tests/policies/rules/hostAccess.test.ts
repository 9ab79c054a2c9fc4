import { hostAccessIsAllowlisted } from "../../../policies/rules/pods/hostAccessIsAllowlisted";
import { privilegedNamespacesAreAllowlisted } from "../../../policies/rules/pods/privilegedNamespacesAreAllowlisted";
import { type Subject, unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { deployment, manifest, release } from "../subjects";

const web = (actual: string, expected: string, name = "web"): string =>
  `Deployment 'apps/${name}': ${actual}, expected ${expected}`;
const port = { containers: [{ name: "c", ports: [{ containerPort: 80, hostPort: 53 }] }] };
/** A resource of one of the program's components. */
const own = (type: string, subject: Subject): Subject => ({
  ...subject,
  parent: { type: `hybrid:${type}`, name: "hybrid" },
});
const ownNetwork = web("uses the network of its node", "a network of its own");

describeRule(hostAccessIsAllowlisted, {
  accepts: [
    {
      of: "pods with a network of their own",
      resources: [deployment("web", { hostNetwork: false })],
    },
    {
      of: "the network and the drivers of the program",
      resources: [
        own("cluster:ClusterNetwork", release("cilium")),
        own("cluster:ClusterStorage", release("hcloud-csi", { node: { hostNetwork: true } })),
        own("cluster:ClusterStorage", release("proxmox-csi-plugin")),
        own("inference:GpuInference", release("nvidia-device-plugin")),
      ],
    },
    {
      of: "name servers of the program on port 53",
      resources: [own("dns:GaleraDns", deployment("pdns", port))],
    },
    {
      of: "a workload that is configured by its identity",
      resources: [deployment("web", { hostNetwork: true })],
      config: { allowed: ["kubernetes:apps/v1:Deployment::web"] },
    },
    {
      of: "a workload that is configured by its name",
      resources: [deployment("web", { hostNetwork: true })],
      config: { hostNetwork: ["web"] },
    },
  ],
  reports: [
    {
      of: "every kind of access",
      resources: [
        deployment("web", {
          hostNetwork: true,
          hostPID: true,
          hostIPC: true,
          volumes: [
            { name: "v", hostPath: { path: "/var" } },
            { name: "e", emptyDir: {} },
          ],
          containers: [{ name: "c", securityContext: { privileged: true } }],
        }),
      ],
      findings: [
        ownNetwork,
        web("has hostPID", "no namespace of its node"),
        web("has hostIPC", "no namespace of its node"),
        web("mounts /var of its node", "no path of its node"),
        web("container 'c' is privileged", "no privileged container"),
      ],
    },
    {
      of: "a Deployment with the name of the network",
      resources: [deployment("cilium", { hostNetwork: true })],
      findings: [web("uses the network of its node", "a network of its own", "cilium")],
    },
    {
      of: "a host port",
      resources: [deployment("web", port)],
      findings: [web("container 'c' uses port 53 of its node", "no host port")],
    },
    {
      of: "a webhook of the program on the network of its node",
      resources: [
        own("cluster:CertManager", release("cert-manager", { webhook: { hostNetwork: true } })),
      ],
      findings: [
        "release 'cert-manager' Deployment 'cert-manager-webhook': uses the network of its node, expected a network of its own",
      ],
    },
    {
      of: "an object in a YAML text",
      resources: [
        {
          type: "kubernetes:yaml:ConfigGroup",
          name: "bundle",
          inputs: {
            yaml: "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: apps}, spec: {template: {spec: {hostNetwork: true}}}}",
          },
        },
      ],
      findings: [ownNetwork],
    },
  ],
  leavesUnchecked: [
    {
      of: "an unknown network beside a privileged container",
      resources: [
        deployment("web", {
          hostNetwork: unknown,
          containers: [{ name: "c", securityContext: { privileged: true } }],
        }),
      ],
      findings: [web("container 'c' is privileged", "no privileged container")],
    },
    {
      of: "a YAML file that is not in the project",
      resources: [
        { type: "kubernetes:yaml:ConfigFile", name: "f", inputs: { file: "https://a.example/b" } },
      ],
    },
  ],
});

const namespace = (name: string, level?: unknown) =>
  manifest("core/v1:Namespace", name, {
    metadata: {
      labels: level === undefined ? {} : { "pod-security.kubernetes.io/enforce": level },
    },
  });

describeRule(privilegedNamespacesAreAllowlisted, {
  accepts: [
    {
      of: "no level, or a strict one",
      resources: [namespace("a"), namespace("b", "baseline"), namespace("c", "restricted")],
    },
    { of: "a listed namespace", resources: [namespace("csi-proxmox", "privileged")] },
  ],
  reports: [
    ["apps", "privileged"],
    ["apps", "Privileged"],
    ["apps", ""],
    ["dns", "privileged"],
  ].map(([name = "", level = ""]) => ({
    of: `level '${level}' of ${name}`,
    resources: [namespace(name, level)],
    findings: [
      `Namespace '${name}': pod-security.kubernetes.io/enforce is "${level}", expected baseline or restricted`,
    ],
  })),
  leavesUnchecked: [{ of: "an unknown level", resources: [namespace("apps", unknown)] }],
});
