import { requiredPrivileges } from "../../config/model/nodes/proxmoxPrivileges";
import { proxmoxve } from "../../simulation/plugins/providers/proxmoxve";
import { type Properties, secretTexts } from "../../simulation/plugins/values";
import { ProxmoxCluster } from "../../simulation/proxmox/cluster";
import { atlas, homeNetworksSetting, hostsSetting } from "../../simulation/proxmox/home";
import { migrateVm } from "../../simulation/proxmox/migration";
import { proxmoxMachines } from "../../simulation/proxmox/machines";
import { ownerPrivilegesSetting } from "../../simulation/proxmox/permissions";
import { authenticated } from "../../simulation/proxmox/users";
import { attachVolume, createKubernetesVolume } from "../../simulation/proxmox/vmDisks";
import { stopVm } from "../../simulation/proxmox/vmPower";
import { updateVm } from "../../simulation/proxmox/vms";
import { changeSetting } from "../../simulation/settings";
import { type Resource, ProviderWorld } from "./provider";

const vmType = "proxmoxve:index/vmLegacy:VmLegacy";
let world: ProviderWorld;
let cluster: ProxmoxCluster;
beforeEach(() => {
  const apiToken = "program@pve!lab=00000000-0000-0000-0000-000000000000";
  world = new ProviderWorld(proxmoxve, { apiToken });
  cluster = new ProxmoxCluster(world.store);
});
afterEach(() => {
  world.dispose();
});

const device = { id: "10de:2b85", subsystemId: "1043:8a30", iommuGroup: 14, path: "0000:01:00" };
const vmInputs: Properties = {
  name: "gpu",
  vmId: 2_201,
  nodeName: "atlas",
  bios: "ovmf",
  machine: "q35",
  tags: ["talos"],
  cpu: { cores: 8, type: "host" },
  memory: { dedicated: 16_384, floating: 0 },
  disks: [
    {
      interface: "scsi0",
      datastoreId: "local-zfs",
      size: 128,
      importFrom: "local:import/talos.qcow2",
    },
  ],
  cdrom: { fileId: "none" },
  networkDevices: [{ bridge: "vmbr0", model: "virtio", firewall: false }],
  initialization: { ipConfigs: [{ ipv4: { address: "10.2.2.1/16", gateway: "10.2.0.1" } }] },
  hostpcis: [{ device: "hostpci0", mapping: "gpu", pcie: true }],
  started: true,
  stopOnDestroy: true,
  deleteUnreferencedDisksOnDestroy: false,
};

const image = {
  nodeName: "atlas",
  datastoreId: "local",
  contentType: "import",
  overwrite: false,
  url: "https://factory.talos.dev/talos.qcow2",
};

const createVm = async (changes: Properties = {}): Promise<Resource> => {
  await world.create("proxmoxve:download/file:File", image);
  const maps = [{ ...device, node: "atlas" }];
  await world.create("proxmoxve:hardware/mapping/pci:Pci", { name: "gpu", maps });
  return world.create(vmType, { ...vmInputs, ...changes });
};

/** Creates all resources of the program at home. */
async function createHome(): Promise<readonly Resource[]> {
  const userId = "csi@pve";
  return [
    await world.create("proxmoxve:download/file:File", image),
    await world.create("proxmoxve:hardware/mapping/pci:Pci", {
      name: "gpu",
      maps: [{ ...device, node: "atlas" }],
    }),
    await world.create(vmType, vmInputs),
    await world.create("proxmoxve:index/roleLegacy:RoleLegacy", {
      roleId: "csi",
      privileges: ["VM.Audit", "Datastore.Audit"],
    }),
    await world.create("proxmoxve:index/userLegacy:UserLegacy", { userId, comment: "no password" }),
    await world.create("proxmoxve:index/acl:Acl", { path: "/vms", roleId: "csi", userId }),
    await world.create("proxmoxve:user/token:Token", { userId, tokenName: "csi" }),
  ];
}

it("creates the program's resources without drift, and deletes them", async () => {
  const all = await createHome();
  expect(proxmoxMachines(world.store).machines()).toMatchObject([
    {
      id: "proxmox/atlas/2201#1",
      site: "home",
      addresses: ["10.2.2.1"],
      isPoweredOn: true,
      memoryMiB: 16_384,
      gpuCount: 1,
      providerId: "proxmox://home/2201",
    },
  ]);
  const [token = ""] = secretTexts(all.at(-1)?.outputs ?? {});
  const [, id = "", secret = ""] = /^(csi@pve!csi)=([0-9a-f-]{36})$/.exec(token) ?? [];
  expect(authenticated(world.store, id, secret).caller.account).toBe(id);
  expect(() => authenticated(world.store, id, "wrong")).toThrow("invalid token value!");
  await world.expectNoDriftAndDelete(all, /:(Pci|UserLegacy|Token)$/);
  expect(cluster.allObjects()).toEqual([]);
});

it("imports a VM by its host and id", async () => {
  const made = await createVm();
  const imported = await world.lifecycle.read({ ...made, id: "atlas/2201" });
  expect(imported).toMatchObject({ id: "2201", inputs: { name: "gpu", vmId: 2_201 } });
});

it("detects drift of a VM, and repairs it", async () => {
  const vm = await createVm();
  updateVm(cluster, 2_201, { memoryMiB: 8_192 });
  stopVm(cluster, 2_201);
  const drifted = await world.lifecycle.read(vm, vm);
  expect(drifted?.inputs).toMatchObject({ memory: { dedicated: 8_192 }, started: false });
  await world.update({ ...vm, ...drifted }, vm.inputs);
  expect((await world.lifecycle.read(vm, vm))?.inputs).toEqual(vm.inputs);
});

it("neither lists Kubernetes volumes as disks of a VM nor deletes them with it", async () => {
  const vm = await createVm();
  const volume = { node: "atlas", datastoreId: "local-zfs", name: "pvc-1", sizeGiB: 10 };
  const { id } = createKubernetesVolume(cluster, volume);
  expect(attachVolume(cluster, id, 2_201).attachedTo).toEqual({ vmId: 2_201, slot: "scsi1" });
  expect(await world.lifecycle.read(vm, vm)).toMatchObject({ inputs: vm.inputs });
  await world.lifecycle.delete(vm, vm);
  expect(cluster.all("volume")).toMatchObject([{ id, attachedTo: null }]);
});

it.each<[string, Properties, string]>([
  ["a GPU that another VM has", { vmId: 1 }, "already in use by VMID '2201'"],
  [
    "more memory than is free",
    { vmId: 1, memory: { dedicated: 131_072 }, hostpcis: [] },
    "Cannot allocate",
  ],
])("keeps a new VM with %s, which does not start", async (_, changes, reason) => {
  await createVm();
  const made = world.create(vmType, { ...vmInputs, ...changes });
  await expect(made).rejects.toThrow(reason);
  await expect(made).rejects.toMatchObject({ item: { id: "1", outputs: { started: true } } });
  expect(cluster.get("vm", "1").status).toBe("stopped");
});

it.each<[string, Properties, string]>([
  ["an id that is used", {}, "VM 2201 already exists on node 'atlas'"],
  [
    "a datastore that does not exist",
    { vmId: 1, disks: [{ interface: "scsi0", datastoreId: "nas" }] },
    "storage 'nas' does not exist",
  ],
  [
    "a disk larger than the datastore",
    { vmId: 1, disks: [{ interface: "scsi0", datastoreId: "local-zfs", size: 5_000 }] },
    "out of space. Fix: free space on the datastore",
  ],
])("rejects a VM with %s, and creates nothing", async (_, changes, reason) => {
  await createVm();
  const before = cluster.allObjects();
  const made = world.create(vmType, { ...vmInputs, ...changes });
  await expect(made).rejects.toThrow(reason);
  expect(cluster.allObjects()).toEqual(before);
});

it("checks a PCI mapping when a VM starts", async () => {
  const maps = [{ ...device, iommuGroup: 7, node: "atlas" }];
  await world.create("proxmoxve:download/file:File", image);
  await world.create("proxmoxve:hardware/mapping/pci:Pci", { name: "gpu", maps });
  await expect(world.create(vmType, vmInputs)).rejects.toThrow("'iommuGroup' does not match");
});

describe("the role of the program's API token", () => {
  it.each([
    "VM.Allocate",
    "VM.Config.CPU",
    "VM.Config.Memory",
    "VM.Config.Network",
    "VM.PowerMgmt",
    "VM.Config.HWType",
    "VM.Config.Options",
    "VM.Config.Disk",
    "Datastore.AllocateSpace",
    "Datastore.AllocateTemplate",
    "Mapping.Modify",
    "Mapping.Use",
    "SDN.Use",
    "Sys.Modify",
    "Sys.Audit",
    "User.Modify",
    "Realm.AllocateUser",
    "Permissions.Modify",
  ])("requires %s, and the error contains the fix", async (privilege) => {
    const others = requiredPrivileges.filter((one) => one !== privilege);
    changeSetting(world.store, ownerPrivilegesSetting, others);
    await expect(createHome()).rejects.toThrow(
      new RegExp(
        `Permission check failed \\(/.*, ${privilege}\\)\\. Fix: .*pveum role modify hybrid`,
      ),
    );
  });

  it("requires Sys.Console for the host's CD-ROM drive", async () => {
    await expect(createVm({ cdrom: { fileId: "" } })).rejects.toThrow("(/, Sys.Console)");
  });
});

it("cuts a running VM off when its VLAN does not carry its network", async () => {
  const vm = await createVm();
  const isDisconnected = (): unknown => proxmoxMachines(world.store).machines()[0]?.isDisconnected;
  await world.update(vm, { networkDevices: [{ bridge: "vmbr0", vlanId: 20 }] });
  expect(isDisconnected()).toBe(true);
  changeSetting(world.store, homeNetworksSetting, [{ bridge: "vmbr0", vlanId: 20 }]);
  expect(isDisconnected()).toBeUndefined();
});

it("finds a migrated VM only by a refresh, after which its old host requires a replacement", async () => {
  changeSetting(world.store, hostsSetting, [atlas, { ...atlas, name: "borealis" }]);
  const vm = await createVm({ hostpcis: [] });
  migrateVm(cluster, 2_201, "borealis");
  await expect(world.update(vm, { tags: ["new"] })).rejects.toThrow("run 'pulumi refresh'");
  const refreshed = { ...vm, ...(await world.lifecycle.read(vm, vm)) };
  expect(world.lifecycle.changes(vm, refreshed, vm.inputs)).toContainEqual(
    expect.objectContaining({ replaces: true }),
  );
});

it.each([
  ["Pci", "mapping 'gpu' not found"],
  ["UserLegacy", "no such user ('csi@pve')"],
  ["Token", "no such token 'csi' for user 'csi@pve'"],
])("fails to refresh a deleted %s, as the provider does", async (type, error) => {
  const made = (await createHome()).find((one) => one.type.endsWith(`:${type}`));
  if (made === undefined) throw new Error(`no ${type}`);
  await world.lifecycle.delete(made, made);
  await expect(world.lifecycle.read(made, made)).rejects.toThrow(error);
});

it("removes every network card if the list is absent, as the provider does", async () => {
  const vm = await createVm();
  const { networkDevices: _cards, ...news } = vm.inputs;
  expect(world.lifecycle.changes(vm, vm, news)).not.toEqual([]);
  await world.lifecycle.update(vm, vm, news);
  expect(cluster.get("vm", vm.id).config.nics).toEqual([]);
});
