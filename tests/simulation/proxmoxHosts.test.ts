import { csiDriver, proxmoxDriver } from "../../simulation/csiDrivers";
import { proxmoxve } from "../../simulation/plugins/providers/proxmoxve";
import { ProxmoxCluster } from "../../simulation/proxmox/cluster";
import { loseHost, restoreHost } from "../../simulation/proxmox/haManager";
import { atlas, type Datastore, hostsSetting } from "../../simulation/proxmox/home";
import { proxmoxMachines } from "../../simulation/proxmox/machines";
import { migrateVm } from "../../simulation/proxmox/migration";
import {
  ownerPrivilegesSetting,
  ownerPrivilegesWithHa,
} from "../../simulation/proxmox/permissions";
import { attachVolume, createKubernetesVolume } from "../../simulation/proxmox/vmDisks";
import { copyVolume, disksOf } from "../../simulation/proxmox/volumes";
import { changeSetting } from "../../simulation/settings";
import { ProviderWorld, type Resource } from "./provider";

const ceph: Datastore = {
  id: "ceph",
  type: "rbd",
  contents: ["images"],
  sizeGiB: 100,
  isShared: true,
};
const haResource = "proxmoxve:index/haresource:Haresource";

let world: ProviderWorld;
let cluster: ProxmoxCluster;
beforeEach(() => {
  const apiToken = "program@pve!lab=00000000-0000-0000-0000-000000000000";
  world = new ProviderWorld(proxmoxve, { apiToken });
  cluster = new ProxmoxCluster(world.store);
  const datastores = [...atlas.datastores, ceph];
  const hosts = ["atlas", "borealis", "castor"].map((name) => ({ ...atlas, name, datastores }));
  changeSetting(world.store, hostsSetting, hosts);
});
afterEach(() => {
  world.dispose();
});

const createVm = (datastoreId = "ceph"): Promise<Resource> =>
  world.create("proxmoxve:index/vmLegacy:VmLegacy", {
    name: "vm",
    vmId: 100,
    nodeName: "atlas",
    cdrom: { fileId: "none" },
    disks: [{ interface: "scsi0", datastoreId }],
  });

async function manage(): Promise<Resource> {
  changeSetting(world.store, ownerPrivilegesSetting, ownerPrivilegesWithHa);
  const managed = await world.create(haResource, { resourceId: "vm:100" });
  const rule = { rule: "own", type: "node-affinity", resources: ["vm:100"], nodes: { atlas: 1 } };
  await world.create("proxmoxve:index/harule:Harule", rule);
  return managed;
}

const state = (): string =>
  proxmoxMachines(world.store)
    .machines()
    .map(({ location, isPoweredOn }) => `${isPoweredOn ? "on" : "off"} at ${location}`)
    .join();

it.each([
  ["without HA", "ceph", false, "off at atlas", "on at atlas"],
  ["with HA", "ceph", true, "on at borealis", "on at atlas"],
  ["with HA and a local disk", "local-zfs", true, "off at castor", "off at castor"],
])("simulates the loss and return of a host %s", async (_, datastore, ha, lost, returned) => {
  await createVm(datastore);
  if (ha) await manage();
  loseHost(world.store, "atlas");
  expect(state()).toBe(lost);
  restoreHost(world.store, "atlas");
  expect(state()).toBe(returned);
});

it("resets a host with an HA resource that has lost the quorum", async () => {
  await createVm();
  loseHost(world.store, "borealis");
  loseHost(world.store, "castor");
  expect(state()).toBe("on at atlas");
  await manage();
  expect(state()).toBe("off at atlas");
});

it("requires Sys.Console for HA, and rejects groups", async () => {
  await createVm();
  const inputs = { resourceId: "vm:100", group: "talos" };
  await expect(world.create(haResource, inputs)).rejects.toThrow("(/, Sys.Console)");
  changeSetting(world.store, ownerPrivilegesSetting, ownerPrivilegesWithHa);
  await expect(world.create(haResource, inputs)).rejects.toThrow("migrated to rules");
});

it("removes a deleted VM from HA, after which its HA resource cannot be deleted", async () => {
  const vm = await createVm();
  const managed = await manage();
  await world.lifecycle.delete(vm, vm);
  expect(cluster.allObjects()).toEqual([]);
  await expect(world.lifecycle.delete(managed, managed)).rejects.toThrow("not HA managed");
});

it("does not delete a moved VM without a refresh", async () => {
  const vm = await createVm();
  migrateVm(cluster, 100, "castor");
  await expect(world.lifecycle.delete(vm, vm)).rejects.toThrow("run 'pulumi refresh'");
});

it("attaches a volume of another host only if its datastore is shared", async () => {
  await createVm();
  const volumeOn = (datastoreId: string): string =>
    createKubernetesVolume(cluster, { node: "castor", datastoreId, name: "pvc", sizeGiB: 1 }).id;
  expect(() => attachVolume(cluster, volumeOn("local-zfs"), 100)).toThrow("does not exist");
  attachVolume(cluster, volumeOn("ceph"), 100);
  expect(migrateVm(cluster, 100, "borealis").node).toBe("borealis");
});

it("tells a volume from its copy with the same id on another host", async () => {
  await createVm();
  const request = { node: "castor", datastoreId: "local-zfs", name: "pvc", sizeGiB: 1 };
  const disk = createKubernetesVolume(cluster, request);
  expect(copyVolume(cluster, disk, { node: "atlas", marker: "copy" }).id).toBe(disk.id);
  expect(() => copyVolume(cluster, disk, { node: "atlas" })).toThrow("already exists");
  const driver = csiDriver(world.store, proxmoxDriver);
  const handle = "home/atlas/local-zfs/vm-9999-pvc";
  driver?.attach(handle, "vm");
  expect(disksOf(cluster, 100).at(-1)?.marker).toBe("copy");
  driver?.detach(handle, "vm");
  driver?.remove(handle);
  expect(cluster.all("volume").filter(({ id }) => id === disk.id)).toEqual([disk]);
});
