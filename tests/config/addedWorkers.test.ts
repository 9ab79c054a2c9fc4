import { allNodes } from "../../config/model/nodes/allNodes";
import { topologyOf } from "../../config/model/nodes/topology";
import { formatProblem } from "../../config/problems/configError";
import { validate } from "../../platform/settings/validate";
import { exampleInput } from "../support/examples";
import { merged, settingsInput } from "../support/settings";

type Written = Readonly<Record<string, unknown>>;

const whole = settingsInput();
const wholeNodes = whole["nodes"] as readonly Written[];
const gpuNode = wholeNodes.find((node) => "gpu" in node) ?? {};
const listed = { ...whole, nodes: wholeNodes.filter((node) => node !== gpuNode) };
const vm = {
  name: "extra",
  site: "home",
  role: "worker",
  address: "10.2.2.9",
  vmId: 2209,
  cores: 4,
  memoryMiB: 8192,
};

const errorsOf = (input: Written, ...addedWorkers: readonly unknown[]): readonly string[] =>
  validate(input, undefined, { addedWorkers }).problems.map((problem) => formatProblem(problem));

it("carries added workers apart from the nodes, with their defaults", () => {
  const { settings, problems } = validate(listed, undefined, { addedWorkers: [gpuNode, vm] });
  expect(problems).toEqual([]);
  expect(settings?.nodes).toHaveLength(wholeNodes.length - 1);
  expect(settings?.addedWorkers?.[1]).toMatchObject({ name: "extra", systemDiskGiB: 64 });
  expect(allNodes(settings ?? {}).map(({ name }) => name)).toContain(gpuNode["name"]);
  expect(topologyOf(settings ?? {}).bulk.map(({ name }) => name)).not.toContain("extra");
});

it("names the TalosNode in the path and the fix of an invalid value", () => {
  expect(errorsOf(whole, { ...vm, cores: 1 })).toEqual([
    expect.stringMatching(
      /^node\.cores of the TalosNode extra: .*\n +fix: set node\.cores of the TalosNode extra to /,
    ),
  ]);
});

it("compares added workers with each other", () => {
  expect(errorsOf(whole, vm, { ...vm, name: "second", address: "10.2.2.10" })).toEqual([
    expect.stringMatching(
      /^node\.vmId of the TalosNode second: .*node\.vmId of the TalosNode extra uses/,
    ),
  ]);
});

const vps = { name: "extra", site: "vps", role: "worker", serverType: "cpx31" };
const oneVps = exampleInput("one-vps");
const machineStack = { ...exampleInput("machine"), apps: undefined };
const [ownMachine] = machineStack["nodes" as never] as readonly Written[];
const secondMachine = (machine: Written): unknown =>
  JSON.parse(
    JSON.stringify(
      merged(ownMachine, {
        name: "extra",
        role: "worker",
        address: String(ownMachine?.["address"]).replace(/\d+$/, "99"),
        workloads: undefined,
        localPathGiB: undefined,
        machine: {
          mac: "02:00:00:00:00:99",
          volumesGiB: undefined,
          dataDisk: undefined,
          ...machine,
        },
      }),
    ),
  );

it.each<[string, Written, unknown]>([
  [
    "the keys of a VPS",
    whole,
    {
      ...vps,
      workloads: true,
      diskEncryption: true,
      quorumMember: false,
      backups: false,
      location: "hil",
      orderedOn: "2026-01-01",
      primaryIpv4: { id: 7, address: "5.78.1.1" },
    },
  ],
  [
    "the keys of a VM",
    whole,
    { ...vm, host: "atlas", systemDiskGiB: 80, extensions: ["siderolabs/i915"] },
  ],
  ["a machine without volumes", machineStack, secondMachine({})],
  [
    "a patch for its name",
    { ...whole, talosPatches: { extra: [{ machine: { sysctls: { "vm.swappiness": "1" } } }] } },
    vm,
  ],
])("accepts an added worker with %s", (_condition, input, worker) => {
  expect(errorsOf(input, worker)).toEqual([]);
});

it.each<[string, string, Written, unknown]>([
  ["role", "be a member of the quorum of etcd", whole, { ...vm, role: "controlplane" }],
  ["quorumMember", "be a member of the quorum of Vault", whole, { ...vm, quorumMember: true }],
  ["localPathGiB", "have local-path volumes", whole, { ...vm, localPathGiB: 20 }],
  ["host", "be the first VM on a Proxmox host", whole, { ...vm, host: "other" }],
  ["location", "be the first VPS outside of hil", whole, { ...vps, location: "ash" }],
  ["site", "be the first VM at Proxmox", oneVps, vm],
  ["site", "be the first VPS", machineStack, vps],
  [
    "machine.volumesGiB",
    "have volumes on its own disks",
    machineStack,
    secondMachine({ volumesGiB: 50 }),
  ],
])("refuses %s of an added worker, which would %s", (key, ability, input, worker) => {
  const [first] = errorsOf(input, worker);
  expect(first).toContain(
    `node.${key} of the TalosNode extra: only a node in settings.nodes can ${ability}`,
  );
  expect(first).toContain("fix: in the program, move extra into settings.nodes");
});

it("only warns of the local-path volume of an added worker that runs", () => {
  const readState = () => [{ type: "hybrid:cluster:TalosNode", outputs: { hostname: "extra" } }];
  const addedWorkers = [{ ...vm, localPathGiB: 20 }];
  const { problems, warnings } = validate(whole, undefined, { addedWorkers, readState });
  expect(problems).toEqual([]);
  expect(warnings.map(({ label }) => label)).toContain("node.localPathGiB of the TalosNode extra");
});

const app = { name: "shop", image: "example/shop:1", site: "home", port: 80 };
const without = (name: string): Written => ({
  ...whole,
  nodes: wholeNodes.filter((node) => node["name"] !== name),
});

it.each<[string, Written, string]>([
  ["a member of Vault", without("talos-pve-worker-0"), "be a member of a quorum"],
  ["a control plane", without("talos-pve-cp-0"), "be a member of the quorum of etcd"],
  ["the node of an application", { ...whole, apps: [{ ...app, node: "extra" }] }, "be named here"],
  ["the node of a share", { ...whole, sharedStorage: { node: "extra" } }, "be named here"],
  [
    "the node of a name server",
    settingsInput({ dns: { nameServers: [{ host: "ns1.example.org", node: "extra" }] } }),
    "be a member of the quorum of Galera",
  ],
  [
    "the only worker at home",
    { ...oneVps, apps: [{ ...app, site: "home" }] },
    "be the first node of a site",
  ],
])("says why no TalosNode can be %s", (_role, input, ability) => {
  const [error] = errorsOf(input, vm).filter((text) => text.includes(ability));
  expect(error).toMatch(/fix: .*move the node of a TalosNode into settings\.nodes/);
  expect(errorsOf(input).join()).not.toContain("TalosNode");
});

const volumes = Object.fromEntries(Array.from({ length: 15 }, (_, index) => [`/data${index}`, 1]));
const twice = (more: Written) => [
  { ...app, ...more },
  { ...app, ...more, name: "second" },
];

it.each<[string, Written, Written, string]>([
  ["the GPU of the models", listed, gpuNode, "expected a node with a GPU"],
  [
    "the GPU of an application",
    { ...listed, inference: {}, apps: [{ ...app, gpu: true }] },
    gpuNode,
    "no node has a GPU",
  ],
  [
    "memory",
    { ...whole, apps: twice({ memoryMiB: 9000 }) },
    { ...vm, memoryMiB: 16_384 },
    "expected memory requests",
  ],
  [
    "attached volumes",
    { ...whole, apps: twice({ volumes, user: 1000 }) },
    vm,
    "expected volumes that the nodes at home can attach",
  ],
])("counts an added worker for %s", (_subject, input, worker, message) => {
  expect(errorsOf(input).join()).toContain(message);
  expect(errorsOf(input, worker)).toEqual([]);
  expect(errorsOf(input, vps).join()).toContain(message);
});

it("checks the models against the GPU of an added worker", () => {
  const small = merged(gpuNode, { gpu: { memoryMiB: 4096 } });
  expect(errorsOf(listed, small).join()).toContain("expected models that fit into 4096 MiB");
});
