import { hcloud } from "../../simulation/plugins/providers/hcloud";
import { proxmoxve } from "../../simulation/plugins/providers/proxmoxve";
import { talos } from "../../simulation/plugins/providers/talos";
import type { Properties } from "../../simulation/plugins/values";
import { ProviderWorld } from "./provider";

const vmType = "proxmoxve:index/vmLegacy:VmLegacy";
const providers = { hcloud, proxmoxve, talos };
const worlds = Object.entries(providers).map(
  ([name, provider]) => [name, new ProviderWorld(provider)] as const,
);
afterAll(() => {
  for (const [, world] of worlds) world.dispose();
});

const lifecycleOf = (type: string): ProviderWorld["lifecycle"] => {
  const world = new Map(worlds).get(type.split(":", 1)[0] ?? "");
  if (world === undefined) throw new Error(`${type}: no provider`);
  return world.lifecycle;
};

const vm = {
  name: "home-1",
  vmId: 2101,
  nodeName: "atlas",
  tags: ["prod", "talos"],
  efiDisk: { datastoreId: "local-lvm", type: "4m" },
  initialization: { type: "nocloud", ipConfigs: [{ ipv4: { address: "192.0.2.5/24" } }] },
  networkDevices: [{ bridge: "vmbr0" }],
};
const types = {
  acl: "proxmoxve:index/acl:Acl",
  address: "hcloud:index/primaryIp:PrimaryIp",
  schematic: "talos:imageFactory/schematic:Schematic",
  server: "hcloud:index/server:Server",
  vm: vmType,
} as const;

const inputsOf: Readonly<Record<keyof typeof types, Properties>> = {
  acl: { path: "/", roleId: "csi", userId: "csi@pve" },
  address: { type: "ipv4", location: "hil", assigneeType: "server" },
  schematic: { schematic: "a" },
  server: { serverType: "cpx31", image: "1" },
  vm,
};
const guestOutputs = ["ipv4Addresses", "ipv6Addresses", "networkInterfaceNames"];
const configDrive = { ...vm.initialization, type: "configdrive2" };
const vlan = { bridge: "vmbr0", vlanId: 7 };

it("adds the defaults and nulls of the official plugin to a VM", () => {
  const check = (inputs: Properties): Properties =>
    lifecycleOf(vmType).check({ type: vmType, name: "home-1" }, {}, inputs, "");
  const checked = check({ ...vm, bios: null });
  expect(checked).toMatchObject({
    acpi: true,
    bios: "seabios",
    cdrom: { fileId: "", interface: "ide3" },
    clone: null,
    initialization: {
      __defaults: ["datastoreId", "dns", "userAccount"],
      ipConfigs: [{ __defaults: ["ipv6"], ipv6: null }],
    },
    networkDevices: [{ __defaults: ["model"], model: "virtio" }],
  });
  expect(check(checked)).toMatchObject({ bios: "seabios", acpi: true });
});

it.each<[keyof typeof types, Properties, readonly string[], boolean]>([
  ["vm", { tags: ["talos", "prod"] }, [], false],
  ["vm", { vmId: null }, [], false],
  ["vm", { initialization: configDrive }, ["initialization.type"], true],
  ["vm", { efiDisk: { ...vm.efiDisk, type: "2m" } }, ["__meta", "efiDisk.type"], true],
  ["vm", { networkDevices: [vlan] }, [...guestOutputs, "networkDevices[0].vlanId"], false],
  ["acl", { propagate: false }, ["propagate"], false],
  ["address", { assigneeType: null }, [], false],
  ["server", { image: "2" }, ["image"], true],
  ["schematic", { schematic: "b" }, ["schematic"], false],
])(
  "returns the diff of the official plugin for a change of the %s: %j",
  (kind, changes, paths, replaces) => {
    const type = types[kind];
    const lifecycle = lifecycleOf(type);
    const target = { type, name: "res" };
    const inputs = lifecycle.check(target, {}, inputsOf[kind], "");
    const next = Object.entries({ ...inputsOf[kind], ...changes });
    const given = Object.fromEntries(next.filter(([, value]) => value !== null));
    const news = lifecycle.check(target, inputs, given, "");
    const found = lifecycle.changes(target, { inputs, outputs: inputs }, news);
    expect(found.map((change) => change.path).toSorted()).toEqual(paths.toSorted());
    expect(found.some((change) => change.replaces)).toBe(replaces);
  },
);

it("reports no change for a state without recorded defaults", () => {
  const lifecycle = lifecycleOf(vmType);
  const target = { type: vmType, name: "home-1" };
  const news = lifecycle.check(target, vm, vm, "");
  expect(lifecycle.changes(target, { inputs: vm, outputs: vm }, news)).toEqual([]);
});
