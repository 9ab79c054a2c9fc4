import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import type { StateResource } from "../../../base/pulumi/state";
import { currentStack, setCurrentStack } from "../../../policies/engine/currentStack";
import { podsCanBeScheduled } from "../../../policies/rules/placement/podsCanBeScheduled";
import { podsFitTheirNodes } from "../../../policies/rules/placement/podsFitTheirNodes";
import { type Subject, unknown, violationsOf } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import {
  avoiding,
  claim,
  claimSpec,
  deployment,
  manifest,
  mariaDb,
  mounting,
  node,
  nodeOf,
  onSite,
  release,
  server,
} from "../subjects";

const nodes: readonly Subject[] = [
  ...["vps-0", "vps-1"].flatMap((name) => [node(name), server(name, { serverType: "cx33" })]),
  node("builder", { site: "home", role: "worker", hostname: "home-0" }),
  {
    type: "proxmoxve:index/vmLegacy:VmLegacy",
    name: "home-0",
    parent: nodeOf("builder"),
    inputs: { cpu: { cores: 8 }, memory: { dedicated: 16_384 } },
  },
];
const sized = (memory: unknown) => ({ resources: { limits: { memory } } });
const needing = (memory: unknown) => ({ containers: [sized(memory)] });
const pods = (app: string, spec: object, replicas = 1, kind = "Deployment"): Subject =>
  manifest(
    `apps/v1:${kind}`,
    app,
    {
      spec: {
        replicas,
        template: { metadata: { labels: { app } }, spec: { ...onSite("vps"), ...spec } },
      },
    },
    "apps",
  );
const port = { containers: [{ ports: [{ hostPort: 80 }] }] };
const avoidsDb = { affinity: avoiding({ labelSelector: { matchLabels: { app: "db" } } }) };
const web = "Deployment 'apps/web'";
const pending = (why: string, subject = web, on = "vps-0, vps-1"): string =>
  `${subject}: can stay pending because of ${why} on ${on}, expected room for each pod`;
const unread = (what: string, subject = web): string =>
  `${subject}: is unchecked, because no rule can judge ${what}, expected a known placement`;
const example = (of: string, added: readonly Subject[], ...findings: string[]) => ({
  of,
  resources: [...nodes, ...added],
  findings,
});
const spread = { topologySpreadConstraints: [{ whenUnsatisfiable: "DoNotSchedule" }] };
const memory = (gib: number): string => `its request of ${gib * 1_024}Mi memory`;

describeRule(podsFitTheirNodes, {
  accepts: [
    example("a large pod that one node can run", [deployment("web", needing("12Gi"))]),
    example("one large replica for each node", [pods("web", needing("4Gi"), 2)]),
    example("a large init container", [
      pods("web", { ...needing("4Gi"), initContainers: [sized("4Gi")] }),
    ]),
    example("replicas that avoid another application", [pods("web", avoidsDb, 3)]),
    example("a DaemonSet with a host port", [pods("web", port, 1, "DaemonSet")]),
    example("no replicas", [pods("web", needing("1Ti"), 0)]),
  ],
  reports: [
    example(
      "a pod that is larger than its nodes, and takes no room from others",
      [pods("web", needing("12Gi")), pods("db", needing("64Mi"))],
      pending(memory(12)),
    ),
    example(
      "a pod that leaves the system no memory",
      [pods("web", needing("7Gi"))],
      pending(memory(7)),
    ),
    example(
      "a sidecar",
      [
        pods("web", {
          ...needing("4Gi"),
          initContainers: [{ ...sized("4Gi"), restartPolicy: "Always" }],
        }),
      ],
      pending(memory(8)),
    ),
    example(
      "too many cores",
      [pods("web", { resources: { requests: { cpu: 4 } } })],
      pending("its request of 4 cpu"),
    ),
    example("too many pods", [pods("web", {}, 215)], pending("the kubelet's maxPods")),
    example(
      "a volume at the site of the small nodes",
      [
        claim("d", claimSpec("hcloud-volumes")),
        deployment("web", { ...needing("12Gi"), ...mounting("d") }),
      ],
      pending(memory(12)),
    ),
    example(
      "parallel pods of a Job",
      [
        manifest("batch/v1:Job", "j", {
          spec: { parallelism: 3, template: { spec: { ...onSite("vps"), ...port } } },
        }),
      ],
      pending("its host port 80/TCP", "Job 'j'"),
    ),
    example(
      "a DaemonSet that one node cannot run",
      [pods("web", { ...needing("12Gi"), nodeSelector: {} }, 1, "DaemonSet")],
      pending(memory(12), "DaemonSet 'apps/web'", "vps-0"),
    ),
    example(
      "pods that fit only without each other",
      [pods("web", needing("4Gi")), pods("db", needing("4Gi"), 2)],
      pending(memory(4)),
      pending(memory(4), "Deployment 'apps/db'"),
    ),
    example(
      "a pod that others can keep from all nodes",
      [pods("web", avoidsDb, 3), pods("db", {})],
      pending("a podAntiAffinity by kubernetes.io/hostname", "Deployment 'apps/db'"),
    ),
    ...Object.entries({
      ...spread,
      schedulerName: "other",
      schedulingGates: [{}],
      schedulingGroup: {},
      resourceClaims: [{}],
      runtimeClassName: "other",
    }).map(([key, value]) =>
      example(key, [pods("web", { [key]: value })], unread(`spec.template.spec.${key}`)),
    ),
    example(
      "a pod affinity",
      [pods("web", { affinity: { podAffinity: avoiding({}).podAntiAffinity } })],
      unread("spec.template.spec.affinity.podAffinity"),
    ),
    example(
      "a device",
      [pods("web", { containers: [{ resources: { limits: { "a.b/c": 1 } } }] })],
      unread("its request of 1 a.b/c on vps-0, vps-1"),
    ),
    example(
      "a claim outside of the program",
      [pods("web", mounting("d"))],
      unread("the node of claim 'd'"),
    ),
    example(
      "one volume for two pods",
      [claim("d", claimSpec("hcloud-volumes")), pods("web", mounting("d"), 2)],
      unread("the node of claim 'd'"),
    ),
    example(
      "members that avoid other pods",
      [mariaDb({ ...avoidsDb, storage: { size: "1Gi", storageClassName: "local-path" } })],
      unread("spec.affinity.podAntiAffinity", "MariaDB 'dns/galera'"),
    ),
    example(
      "a constraint in the values of a chart",
      [release("own", { ...onSite("vps"), ...spread })],
      unread("values.topologySpreadConstraints", "release 'own' pods 'own'"),
    ),
    example(
      "a constraint for an operator",
      [
        manifest("postgresql.cnpg.io/v1:Cluster", "db", {
          spec: { ...spread, storage: { size: "1Gi", storageClass: "proxmox" } },
        }),
      ],
      unread("spec.topologySpreadConstraints", "Cluster 'db'"),
    ),
  ],
  leavesUnchecked: [example("an unknown request", [pods("web", needing(unknown))])],
});

it("takes the size of an existing machine from the stack file, and names it without one", async () => {
  const stack = currentStack();
  const messages = async (memoryMiB?: number): Promise<string> => {
    setCurrentStack({ ...stack, statedNodes: [{ name: "pc", memoryMiB }] });
    return (
      await violationsOf(podsFitTheirNodes, [node("pc"), pods("web", needing("4Gi"))])
    ).violations.join();
  };
  expect(await messages(8_192)).toBe("");
  expect(await messages(4_096)).toContain("can stay pending");
  expect(await messages()).toContain("is unchecked");
  setCurrentStack(stack);
});

const recorded = path.join(__dirname, "../../compatibility");

it.each(globSync("*/state.json", { cwd: recorded }))(
  "is silent about %s with a small pod of the owner",
  async (file) => {
    const { deployment: state } = JSON.parse(readFileSync(path.join(recorded, file), "utf8")) as {
      deployment: { resources: StateResource[] };
    };
    const named = (urn: string) => ({
      type: urn.split("::")[2]?.split("$").at(-1) ?? "",
      name: urn.split("::").slice(3).join("::"),
    });
    const program = state.resources.map(({ urn, parent, inputs }): Subject => ({
      ...named(urn),
      inputs: { ...inputs },
      ...(parent && { parent: named(parent) }),
    }));
    // The other states lack the size of a node.
    const hasSizes = !/-machine|3ec78f5-apps/.test(file);
    const { violations } = await violationsOf(podsFitTheirNodes, [
      ...program,
      deployment("web", hasSizes ? needing("64Mi") : {}),
    ]);
    expect(violations).toEqual([]);
  },
);

it("refuses more instances of PostgreSQL than its additional anti-affinity leaves nodes", async () => {
  const term = { topologyKey: "kubernetes.io/hostname", labelSelector: {} };
  const additionalPodAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
  const spec = { instances: 5, affinity: { additionalPodAntiAffinity } };
  const program = [...nodes, manifest("postgresql.cnpg.io/v1:Cluster", "db", { spec })];
  expect((await violationsOf(podsCanBeScheduled, program)).violations).toEqual([
    expect.stringMatching(/^Cluster 'db': has 5 replicas that never share a node/),
  ]);
});
