import { applyOverrides, readOverrides } from "../../../cli/deploy/guard/overrides";
import { readPlan } from "../../../cli/deploy/guard/readPlan";
import { overrideEntries } from "../../../cli/deploy/guard/summary";
import { type Violation, violations } from "../../../cli/deploy/guard/violations";
import {
  clusterResources,
  type NodeInput,
  planText,
  type PlannedInput,
  serverType,
  vmType,
} from "./plans";
import { pageText } from "../../support/readme";

const today = "2026-11-21";

const violationsOf = (resources: readonly PlannedInput[]): readonly Violation[] =>
  violations(readPlan(planText(resources)), today);
const rulesOf = (resources: readonly PlannedInput[]): readonly string[] =>
  violationsOf(resources).map(({ rule, name }) => `${rule} ${name}`);
const rulesOfNodes = (...nodes: readonly NodeInput[]): readonly string[] =>
  rulesOf(clusterResources(nodes));

const otherNodes: readonly NodeInput[] = [
  { name: "cp-1" },
  { name: "cp-2", machine: { type: vmType } },
];
const changedServer = (property: string): NodeInput => ({
  name: "cp-0",
  machine: { action: "update", changed: [property], hooks: [] },
});
const changedVm = (property: string, inputs: Readonly<Record<string, unknown>>): NodeInput => ({
  name: "cp-0",
  machine: { type: vmType, action: "update", changed: [property], inputs, hooks: [] },
});

describe("a replacement or deletion", () => {
  it.each([
    { type: serverType, rule: "protected" },
    { type: vmType, rule: "protected" },
    { type: "hcloud:index/primaryIp:PrimaryIp", rule: "protected" },
    { type: "hcloud:index/volume:Volume", rule: "volume" },
    { type: "kubernetes:core/v1:PersistentVolumeClaim", rule: "volume" },
    { type: "kubernetes:core/v1:PersistentVolume", rule: "volume" },
    { type: "talos:machine/secrets:Secrets", rule: "protected" },
    { type: "talos:machine/bootstrap:Bootstrap", rule: "protected" },
    { type: "random:index/randomPassword:RandomPassword", rule: "protected" },
    { type: "random:index/randomBytes:RandomBytes", rule: "protected" },
    { type: "pulumi:providers:kubernetes", rule: "protected" },
    { type: "kubernetes:core/v1:Namespace", rule: "protected" },
    { type: "kubernetes:apps/v1:StatefulSet", rule: "protected" },
    { type: "kubernetes:helm.sh/v3:Release", rule: "protected" },
    { type: "kubernetes:k8s.mariadb.com/v1alpha1:MariaDB", rule: "protected" },
    { type: "kubernetes:k8s.mariadb.com/v1alpha1:Database", rule: "protected" },
    { type: "kubernetes:dns.cav.enablers.ob/v1alpha2:ClusterZone", rule: "protected" },
  ])("of $type violates the rule $rule", ({ type, rule }) => {
    const inputs = { serverType: "cpx31", location: "hil" };
    for (const action of ["replace", "delete"] as const) {
      expect(rulesOf([{ type, name: "x", action, inputs }])).toEqual([`${rule} x`]);
    }
    for (const action of ["same", "create", "update"] as const) {
      expect(rulesOf([{ type, name: "x", action, changed: ["labels"] }])).toEqual([]);
    }
  });

  it.each<[Partial<PlannedInput>, string]>([
    [{}, "deletes a volume and its data"],
    [{ retainOnDelete: true }, "stops managing a volume and its data; nothing is deleted"],
    [
      { retainOnDelete: true, type: "kubernetes:core/v1:Namespace" },
      "stops managing a namespace and all its objects; nothing is deleted",
    ],
    [
      { inputs: { spec: { storageClassName: "shared" } } },
      "deletes the access to a share, whose files stay",
    ],
  ])("with %j is reported as '%s'", (more, message) => {
    const type = "kubernetes:core/v1:PersistentVolumeClaim";
    expect(violationsOf([{ type, name: "x", action: "delete", ...more }])).toMatchObject([
      { message },
    ]);
  });

  it("of a disk violates the rule volume if the disks of a VM change", () => {
    const disks = { action: "update", changed: ["disks[0].interface"] } as const;
    const noReboot = { rebootAfterUpdate: false };
    expect(rulesOf([{ type: vmType, name: "worker", ...disks }])).toEqual(["volume worker"]);
    expect(rulesOfNodes(changedVm("disks", noReboot), ...otherNodes)).toEqual([
      "ungated-restart cp-0",
      "volume cp-0",
    ]);
  });

  it("of each type in docs/pulumi/deploy.md#the-plan-guard is a violation, even without `protect`", () => {
    const page = pageText("docs/pulumi/deploy.md#the-plan-guard");
    const types = [...page.matchAll(/^\| `([^`]+:[^`]+)`/gm)].map(([, type = ""]) => type);
    const isRefused = types.map(
      (type) => rulesOf([{ type, name: "x", action: "delete" }]).length > 0,
    );

    expect(types.length).toBeGreaterThan(5);
    expect(types.filter((_, index) => isRefused[index] !== true)).toEqual([]);
  });

  it("of another type is a violation only with `protect`", () => {
    const type = "hcloud:index/firewall:Firewall";
    expect(rulesOf([{ type, name: "x", action: "delete", protect: true }])).toEqual([
      "protected x",
    ]);
    expect(rulesOf([{ type, name: "x", action: "delete" }])).toEqual([]);
  });
});

describe("the rule address", () => {
  it.each([
    [serverType, "publicNets[0].ipv4"],
    ["hcloud:index/primaryIp:PrimaryIp", "assigneeId"],
  ])("refuses an update of %s that changes %s, and suggests no override", (type, input) => {
    const found = violationsOf([{ type, name: "x", action: "update", changed: [input] }]);
    expect(found).toMatchObject([{ rule: "address" }]);
    expect(overrideEntries(applyOverrides(found, [], today), today)).toEqual([]);
  });

  it("has no override", () => {
    const entry = { resource: "x", rule: "address", reason: "a long reason", expires: today };
    expect(() => readOverrides(Buffer.from(JSON.stringify([entry])))).toThrow("use one of");
  });
});

it.each([
  ["creating", []],
  ["updating", ["protected x"]],
])("judges the replacement of a node's VM after an error in %s it: %j", (verb, expected) => {
  const type = `hybrid:cluster:TalosNode$${vmType}`;
  const initErrors = [`${verb} urn: failed`];
  expect(rulesOf([{ type, name: "x", action: "replace", initErrors }])).toEqual(expected);
});

describe("the rule ungated-restart", () => {
  it.each([
    ...["serverType", "iso", "rescue", "placementGroupId", "unknownProperty"].map((property) => ({
      property,
      isRestart: true,
    })),
    ...["labels", "backups", "firewallIds", "deleteProtection", "name"].map((property) => ({
      property,
      isRestart: false,
    })),
  ])("applies to a change of $property of a server: $isRestart", ({ property, isRestart }) => {
    const expected = isRestart ? ["ungated-restart cp-0"] : [];
    expect(rulesOfNodes(changedServer(property), ...otherNodes)).toEqual(expected);
  });

  it.each([
    { property: "memory", inputs: {}, isRestart: true },
    { property: "memory", inputs: { rebootAfterUpdate: true }, isRestart: true },
    { property: "memory", inputs: { rebootAfterUpdate: false }, isRestart: false },
    { property: "cpu", inputs: { rebootAfterUpdate: false }, isRestart: false },
    { property: "started", inputs: { rebootAfterUpdate: false }, isRestart: true },
    { property: "migrate", inputs: { rebootAfterUpdate: false }, isRestart: true },
    { property: "description", inputs: {}, isRestart: false },
    ...["networkDevices", "ipv4Addresses", "ipv6Addresses", "networkInterfaceNames"].map(
      (property) => ({ property, inputs: { rebootAfterUpdate: false }, isRestart: false }),
    ),
  ])(
    "applies to a change of $property of a VM with $inputs: $isRestart",
    ({ property, inputs, isRestart }) => {
      const expected = isRestart ? ["ungated-restart cp-0"] : [];
      expect(rulesOfNodes(changedVm(property, inputs), ...otherNodes)).toEqual(expected);
    },
  );

  it("applies to a change that the engine does not name", () => {
    const machine = { action: "update", changed: [], hooks: [] } as const;
    expect(rulesOfNodes({ name: "cp-0", machine }, ...otherNodes)).toEqual([
      "ungated-restart cp-0",
    ]);
  });

  it("does not apply if the gate has hooks before and after the change", () => {
    const withHooks = (...hooks: readonly string[]): readonly string[] =>
      rulesOfNodes(
        { name: "cp-0", machine: { action: "update", changed: ["serverType"], hooks } },
        ...otherNodes,
      );
    expect(withHooks("BeforeUpdate", "AfterUpdate")).toEqual([]);
    expect(withHooks("BeforeUpdate")).toEqual(["ungated-restart cp-0"]);
    expect(withHooks("AfterUpdate")).toEqual(["ungated-restart cp-0"]);
  });

  it("applies to machine configs of control planes without a gate", () => {
    const changed = { action: "update", changed: ["configPatches"] } as const;
    const all = ["cp-0", "cp-1", "cp-2"].map((name) => ({ name, configuration: changed }));
    expect(rulesOfNodes(...all)).toEqual([]);
    const withoutGate = { name: "cp-0", configuration: { ...changed, hooks: [] } };
    expect(rulesOfNodes(withoutGate, ...otherNodes)).toEqual(["ungated-restart cp-0"]);
    expect(rulesOfNodes({ ...withoutGate, role: "worker" }, ...otherNodes)).toEqual([]);
  });

  it("does not apply to new client credentials of a machine config", () => {
    const configuration = {
      action: "update",
      changed: ["clientConfiguration"],
      hooks: [],
    } as const;
    expect(rulesOfNodes({ name: "cp-0", configuration }, ...otherNodes)).toEqual([]);
  });

  it("applies to a control plane that becomes a worker, because it leaves etcd", () => {
    const node: NodeInput = {
      name: "cp-0",
      role: "worker",
      oldRole: "controlplane",
      configuration: { action: "update", changed: ["machineConfigurationInput"] },
    };
    expect(rulesOfNodes(node, ...otherNodes)).toEqual(["ungated-restart cp-0"]);
  });
});

describe("the rule several-control-planes", () => {
  const replaced = (name: string): NodeInput => ({ name, machine: { action: "replace" } });

  it("applies to each control plane, even if etcd keeps its quorum", () => {
    const both = rulesOfNodes(replaced("cp-3"), changedServer("iso"), ...otherNodes);
    expect(both.filter((rule) => rule.startsWith("several"))).toHaveLength(2);
    const five = ["cp-0", "cp-1", "cp-2", "cp-3", "cp-4"].map((name, index) =>
      index < 2 ? replaced(name) : { name },
    );
    const ofFive = rulesOfNodes(...five);
    expect(ofFive).not.toContain("quorum cp-0");
    expect(ofFive).toContain("several-control-planes cp-0");
    expect(ofFive).toContain("several-control-planes cp-1");
  });

  it("does not apply to a single control plane, or to a control plane and a worker", () => {
    expect(rulesOfNodes(replaced("cp-0"), ...otherNodes)).toEqual(["protected cp-0"]);
    const worker: NodeInput = { name: "w", role: "worker", machine: { action: "replace" } };
    expect(rulesOfNodes(replaced("cp-0"), worker, ...otherNodes)).toEqual([
      "protected cp-0",
      "protected w",
    ]);
  });

  it("does not apply to the control planes of a new cluster", () => {
    const created = ["cp-0", "cp-1", "cp-2"].map((name) => ({
      name,
      machine: { action: "create" } as const,
    }));
    expect(rulesOfNodes(...created)).toEqual([]);
  });
});

describe("the rule held-price", () => {
  const server = (more: Partial<PlannedInput>): PlannedInput => ({
    type: serverType,
    name: "vps",
    action: "replace",
    inputs: {
      serverType: "cpx31",
      location: "hil",
      backups: true,
      labels: { "hybrid.cluster/ordered-on": "2026-01-03" },
    },
    ...more,
  });
  const message = (resource: PlannedInput): string | undefined =>
    violationsOf([resource]).find(({ rule }) => rule === "held-price")?.message;

  it("reports the price difference of a replacement", () => {
    // 24.99 × 0.850320 × 1.2 = 25.499; 62.49 × 1.2 = 74.988
    expect(message(server({}))).toBe(
      "loses the price of an older order: 25.50 EUR a month become 74.99 EUR, 49.49 EUR more",
    );
  });

  it("compares with the price of the new server type", () => {
    const inputs = { serverType: "ccx13", location: "hil", backups: false };
    const { inputs: oldInputs = {} } = server({});
    const rescaled = server({ action: "update", changed: ["serverType"], oldInputs, inputs });
    // 50.99 × 0.850320 = 43.358
    expect(message(rescaled)).toContain("25.50 EUR a month become 43.36 EUR, 17.86 EUR more");
  });

  it("reports the price of a new order for a deletion", () => {
    expect(message(server({ action: "delete" }))).toContain("a new order costs 74.99 EUR");
  });

  it("uses the creation date in the state for a server without an order date", () => {
    const inputs = { serverType: "cpx31", location: "hil" };
    expect(message(server({ inputs, created: "2026-02-01T08:00:00Z" }))).toContain(
      "41.24 EUR more",
    );
    expect(message(server({ inputs, created: "2026-07-01T08:00:00Z" }))).toBeUndefined();
  });

  it("does not apply if the server keeps its order", () => {
    expect(message(server({ action: "same" }))).toBeUndefined();
    expect(message(server({ action: "update", changed: ["labels"] }))).toBeUndefined();
    expect(message(server({ action: "create" }))).toBeUndefined();
  });

  it("reports a possible loss if the price table lacks the server type", () => {
    const inputs = { serverType: "cpx51", location: "hil", labels: {} };
    expect(message(server({ inputs }))).toContain("may lose the price of an older order");
  });
});
