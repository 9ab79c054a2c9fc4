import { forecastDrain, type DrainObjects } from "../../../cli/commands/upgrade/drainForecast";
import { planText } from "../../../cli/commands/upgrade/planText";
import type { Json, JsonObject } from "../../../base/json";
import { homeNode, settings, vpsNode } from "../../support/settings";

const node = (name: string, spec: Json = {}): JsonObject => ({
  metadata: { name, labels: { name } },
  spec,
  status: { allocatable: { cpu: "1950m", memory: "4194304Ki", pods: "110" } },
});
const pod = (
  app: string,
  nodeName: string,
  spec: JsonObject = {},
  kind = "ReplicaSet",
): JsonObject => ({
  metadata: {
    name: app,
    namespace: "apps",
    labels: { app },
    ownerReferences: [{ kind, name: `${app}-5d8f`, controller: kind !== "" }],
  },
  spec: { nodeName, ...spec },
});
const requesting = (requests: Json): JsonObject => ({ containers: [{ resources: { requests } }] });
const selector = { matchLabels: { app: "wiki" } };
const budget = (disruptionsAllowed: number): JsonObject => ({
  metadata: { name: "wiki", namespace: "apps" },
  spec: { selector },
  status: { disruptionsAllowed },
});
const localVolume: JsonObject = {
  spec: {
    claimRef: { namespace: "apps", name: "data" },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [{ matchExpressions: [{ key: "name", operator: "In", values: ["a"] }] }],
      },
    },
  },
  status: { phase: "Bound" },
};
const pinned = { nodeSelector: { name: "a" } };
const large = requesting({ memory: "3Gi" });
const apart = {
  ...large,
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector: selector }],
    },
  },
};

const forecast = (placement: Partial<DrainObjects>) =>
  forecastDrain("a", {
    nodes: [node("a"), node("b")],
    pods: [pod("wiki", "a")],
    volumes: [],
    budgets: [],
    ...placement,
  });

it.each<[string, Partial<DrainObjects>, string]>([
  [
    "a pod that just fits",
    { pods: [pod("wiki", "a", requesting({ memory: "4Gi" }))] },
    "a restart",
  ],
  ["a replica on each node", { pods: [pod("wiki", "a", apart), pod("wiki", "b", apart)] }, "none"],
  ["a pod that selects its node", { pods: [pod("wiki", "a", pinned)] }, "about 6 min: waits for a"],
  [
    "a taint on the other node",
    { nodes: [node("a"), node("b", { taints: [{ key: "gpu", effect: "NoSchedule" }] })] },
    "about 6 min",
  ],
  [
    "a local volume",
    {
      pods: [pod("wiki", "a", { volumes: [{ persistentVolumeClaim: { claimName: "data" } }] })],
      volumes: [localVolume],
    },
    "about 6 min",
  ],
])("shows the downtime with %s", (_, placement, downtime) => {
  const drain = forecast(placement);
  const step = { part: "talos", node: "a", from: "v1.13.8", to: "v1.13.9", held: {} } as const;
  expect(drain.refusals).toEqual([]);
  expect(planText(settings(), [step], [drain])).toContain(`apps/wiki  ${downtime}`);
});

it.each<[string, Partial<DrainObjects>, string]>([
  [
    "too little memory",
    { pods: [pod("wiki", "a", large), pod("git", "b", large)] },
    "b lacks memory for apps/wiki",
  ],
  [
    "room for one of two pods",
    { pods: [pod("wiki", "a", large), pod("git", "a", large)] },
    "too little room",
  ],
  ["too little CPU", { pods: [pod("wiki", "a", requesting({ cpu: "2" }))] }, "b lacks cpu"],
  ["a pod without a controller", { pods: [pod("wiki", "a", {}, "")] }, "no controller"],
  ["a budget that allows nothing", { budgets: [budget(0)] }, "allows 0 of the 1"],
  [
    "two replicas that cannot move",
    { pods: [pod("wiki", "a", pinned), pod("wiki", "a", pinned)], budgets: [budget(1)] },
    "allows 1 of the 2",
  ],
])("refuses a drain with %s", (_, placement, message) => {
  expect(forecast(placement).refusals).toEqual([expect.stringContaining(message)]);
});

it("applies no disruption budget to the only node", () => {
  expect(forecast({ budgets: [budget(0)] }).refusals).toHaveLength(1);
  expect(forecast({ budgets: [budget(0)], nodes: [node("a")] }).refusals).toEqual([]);
});

const atHome = (...names: readonly string[]) =>
  names.map((name) => homeNode({ name, role: "controlplane", workloads: true }));

it.each([
  [
    "one node",
    { nodes: atHome("a") },
    "everything  about 8 min: the only node reboots, and is not drained",
  ],
  [
    "one VPS as the entry",
    { nodes: [vpsNode({ name: "a", role: "worker" }), ...atHome("b", "c", "d")] },
    "all traffic from clients  about 6 min: a is the only ingress node",
  ],
  [
    "home",
    { nodes: atHome("a", "b", "c") },
    "address of each node  while it reboots: clients must try another one",
  ],
  [
    "home with an address",
    { nodes: atHome("a", "b", "c"), gateway: { hostnames: [], address: "10.2.1.50" } },
    "address 10.2.1.50  up to 20 s each time another node takes it over",
  ],
])("names the downtime of %s", (_, shape, downtime) => {
  const step = { part: "talos", node: "a", from: "v1.13.8", to: "v1.13.9", held: {} } as const;
  expect(
    planText({ ...settings(), ...shape }, [step], [])
      .split("Downtime:")[1]
      ?.trim(),
  ).toBe(downtime);
});

it("accepts the budget of a PostgreSQL primary only if it has a standby", () => {
  const instance = (role: string, nodeName: string): JsonObject => ({
    metadata: {
      name: role,
      namespace: "apps",
      labels: { app: role === "primary" ? "wiki" : "", "cnpg.io/instanceRole": role },
      ownerReferences: [{ kind: "Cluster", name: "postgres", controller: true }],
    },
    spec: { nodeName },
  });
  const refusals = (...pods: JsonObject[]) => forecast({ pods, budgets: [budget(0)] }).refusals;
  expect(refusals(instance("primary", "a"), instance("replica", "b"))).toEqual([]);
  expect(refusals(instance("primary", "a"))).toEqual([
    expect.stringContaining("allows 0 of the 1"),
  ]);
});
