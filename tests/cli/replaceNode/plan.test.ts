import {
  describePlan,
  type ReplacementPlan,
  refusals,
  shapeRefusals,
} from "../../../cli/commands/replace-node/plan";
import type { ReplaceOptions } from "../../../cli/commands/replace-node/switches";
import { describeVolume, localVolumes } from "../../../cli/deploy/nodes/volumes";
import type { DeployedNode } from "../../../cli/stack/cluster/fromState";

const volume = (namespace: string, name: string, node: string, key = "kubernetes.io/hostname") => ({
  spec: {
    claimRef: { namespace, name },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values: [node] }] }],
      },
    },
  },
});
const pod = (namespace: string, name: string, nodeName: string, status = "True") => ({
  metadata: { namespace, name },
  spec: { nodeName },
  status: { conditions: [{ type: "Ready", status }] },
});
const volumes = localVolumes(
  "a",
  [
    volume("dns", "storage-galera-0", "a"),
    volume("dns", "storage-galera-1", "b"),
    volume("vault", "data-openbao-0", "a"),
    volume("databases", "postgres-1", "a"),
    volume("wiki", "storage-galera-0", "a"),
    volume("wiki", "on-proxmox", "a", "topology.kubernetes.io/zone"),
  ],
  ["a", "b", "c"].flatMap((node, index) => [
    pod("dns", `galera-${index}`, node),
    pod("databases", `postgres-${index + 1}`, node),
    pod("vault", `openbao-${index}`, node, node === "c" ? "False" : "True"),
  ]),
);

it("lists the volumes on a node's disk with their ready replicas", () => {
  expect(volumes.map(describeVolume)).toEqual([
    "dns/storage-galera-0 (2 of 2 other replicas ready)",
    "vault/data-openbao-0 (1 of 2 other replicas ready)",
    "databases/postgres-1 (2 of 2 other replicas ready)",
    "wiki/storage-galera-0 (not replicated)",
  ]);
});

/** The control planes a, b and c. */
const etcd = (...states: readonly ("ready" | "down" | "removed")[]) => ({
  controlPlanes: states.map((state, index) => ({
    name: "abc"[index],
    ready: state === "ready",
    ...(state !== "removed" && { member: {} }),
  })),
});
const healthy = {
  node: { name: "a", site: "vps", role: "controlplane" },
  responds: true,
  volumes: volumes.slice(0, 1),
  etcd: etcd("ready", "ready", "ready"),
  otherProblems: [],
};
const gpuNode = { name: "d", site: "home", role: "worker", gpu: { allowReboot: false } };

it.each<[string, readonly string[], object, Partial<ReplaceOptions>]>([
  ["a healthy cluster", [], {}, {}],
  ["its own etcd member down", [], { etcd: etcd("down", "ready", "ready") }, {}],
  ["another member down", ["etcd"], { etcd: etcd("ready", "down", "ready") }, { lost: true }],
  ["unknown members", ["etcd"], { etcd: { ...healthy.etcd, membersUnknown: "timeout" } }, {}],
  ["no other member", ["etcd"], { etcd: etcd("ready", "removed", "removed") }, {}],
  ["etcd restored on another node", [], { etcd: etcd("removed", "removed", "ready") }, {}],
  [
    "a member that the stack file calls a worker",
    ["role"],
    { node: { ...healthy.node, role: "worker" } },
    {},
  ],
  ["another node down", ["other nodes"], { otherProblems: ["down"] }, {}],
  ["two lost nodes", [], { responds: false, otherProblems: ["down"] }, {}],
  ["one other replica", ["data would be lost"], { volumes: volumes.slice(1, 2) }, {}],
  ["no replica", ["data would be lost"], { volumes: volumes.slice(2) }, {}],
  ["consent to lose data", [], { volumes }, { deleteData: true }],
  ["a GPU", ["GPU"], { node: gpuNode }, {}],
  ["consent to reset the GPU", [], { node: gpuNode }, { gpu: true }],
])("with %s, the refusals are %j", (_, expected, plan, consent) => {
  const found = refusals(
    { ...healthy, ...plan } as unknown as ReplacementPlan,
    consent as ReplaceOptions,
    "make",
  );
  expect(found.map((line) => line.split(":")[0])).toEqual(expected);
});

it("refuses the only control plane, but not its worker", () => {
  const [a, b, worker] = [healthy.node, { ...healthy.node, name: "b" }, gpuNode] as [
    DeployedNode,
    DeployedNode,
    DeployedNode,
  ];
  expect(shapeRefusals([a], a)).toEqual([expect.stringContaining("a is the only control plane")]);
  expect(shapeRefusals([a], worker)).toEqual([]);
  expect(shapeRefusals([a, b], a)).toEqual([]);
});

it.each([
  ["vps", "Fix: add two control planes"],
  ["home", "Fix: restore a snapshot"],
])("gives the only control plane on site %s a fix that the site supports", (site, fix) => {
  const node = { ...healthy.node, site } as DeployedNode;
  expect(shapeRefusals([node], node)).toEqual([expect.stringContaining(fix)]);
});

it("expects no replica of the only Vault server", () => {
  const found = localVolumes("a", [volume("vault", "data-openbao-0", "a")], [], false);
  expect(found.map(describeVolume)).toEqual(["vault/data-openbao-0 (not replicated)"]);
});

it.each([true, false])("announces the downtime of the only entry: %s", (isOnlyEntry) => {
  const text = describePlan({ ...healthy, isOnlyEntry } as unknown as ReplacementPlan);
  expect(text.includes("no client reaches the cluster")).toBe(isOnlyEntry);
});
