import { isDeepStrictEqual } from "node:util";
import { isObject } from "../../base/json";
import type { ProxmoxCluster } from "./cluster";
import { purgeFromHa } from "./ha";
import { getHost, proxmoxError } from "./home";
import { findFile } from "./hostObjects";
import type { Vm, VmConfig } from "./objects";
import { checkPrivileges } from "./permissions";
import { allocate, detach, disksOf, keyOf } from "./volumes";

export interface DiskRequest {
  /** `scsi0`, `virtio1`, … */
  readonly slot: string;
  readonly datastoreId: string;
  readonly sizeGiB: number;
  /** Id of an image file. */
  readonly importFrom?: string;
  /** Default: the next `disk-N`. */
  readonly name?: string;
}

export interface VmRequest {
  readonly node: string;
  /** Default: the smallest free id from 100. */
  readonly vmId?: number;
  readonly settings: Partial<VmConfig>;
  readonly disks: readonly DiskRequest[];
}

const defaults: VmConfig = {
  name: "",
  cores: 1,
  memoryMiB: 512,
  tags: [],
  addresses: [],
  nics: [],
  mappings: [],
  isProtected: false,
  stored: {},
};

/** Suffix of the `VM.Config.*` privilege that each setting requires. */
const privileges: Readonly<Record<string, string>> = {
  cores: "CPU",
  memoryMiB: "Memory",
  nics: "Network",
  mappings: "HWType",
  name: "Options",
  tags: "Options",
  isProtected: "Options",
  agent: "Options",
  bios: "Options",
  description: "Options",
  operatingSystem: "Options",
  machine: "HWType",
  scsiHardware: "HWType",
};

function checkSettings(
  cluster: ProxmoxCluster,
  vmId: number,
  { stored = {}, ...settings }: Partial<VmConfig>,
  before: VmConfig = defaults,
): void {
  const changed = Object.entries({ ...stored, ...settings }).flatMap(([key, value]) =>
    isDeepStrictEqual(value, { ...before.stored, ...before }[key]) ? [] : [key],
  );
  const needed = changed.flatMap((key) => privileges[key] ?? []);
  checkPrivileges(cluster, `/vms/${vmId}`, ...needed.map((name) => `VM.Config.${name}`));
  for (const name of settings.mappings ?? []) {
    checkPrivileges(cluster, `/mapping/pci/${name}`, "Mapping.Use");
  }
  for (const { bridge, vlanId } of settings.nics ?? []) {
    const tag = vlanId === null ? "" : `/${vlanId}`;
    checkPrivileges(cluster, `/sdn/zones/localnetwork/${bridge}${tag}`, "SDN.Use");
  }
  // All other values mean the host's CD-ROM drive.
  const { cdrom } = stored;
  if (isObject(cdrom) && cdrom["fileId"] !== "none") checkPrivileges(cluster, "/", "Sys.Console");
}

function nextVmId(cluster: ProxmoxCluster): number {
  let vmId = 100;
  while (cluster.objects("vm").get(`${vmId}`) !== undefined) vmId += 1;
  return vmId;
}

export function nextMacAddress({ store }: ProxmoxCluster): string {
  const number = store.next("proxmox mac").toString(16).toUpperCase().padStart(6, "0");
  return `BC:24:11:${(number.match(/../g) ?? []).join(":")}`;
}

/** @throws VendorError if it does not exist */
export const getVm = (cluster: ProxmoxCluster, vmId: number): Vm => cluster.get("vm", `${vmId}`);

/** Creates a VM with its disks, without starting it. */
export function createVm(cluster: ProxmoxCluster, request: VmRequest): Vm {
  const { node, settings, disks, vmId = nextVmId(cluster) } = request;
  const check = (): void => {
    checkPrivileges(cluster, `/vms/${vmId}`, "VM.Allocate");
    getHost(cluster.store, node);
    for (const { datastoreId, importFrom } of disks) {
      checkPrivileges(cluster, `/storage/${datastoreId}`, "Datastore.AllocateSpace");
      if (importFrom !== undefined && findFile(cluster, importFrom, node) === undefined) {
        throw proxmoxError(500, `file '${importFrom}' does not exist`);
      }
    }
    if (disks.length > 0) checkPrivileges(cluster, `/vms/${vmId}`, "VM.Config.Disk");
    checkSettings(cluster, vmId, settings);
    const existing = cluster.objects("vm").get(`${vmId}`);
    if (existing === undefined) return;
    const reason = `VM ${vmId} already exists on node '${existing.node}'`;
    throw proxmoxError(500, `unable to create VM ${vmId} - ${reason}`);
  };
  return cluster.task("create_vm", ["qmcreate", `${vmId}`, node], check, () => {
    for (const { slot, importFrom: _image, ...disk } of disks) {
      const attachedTo = { vmId, slot };
      allocate(cluster, { ...disk, node, ownerVmId: vmId, attachedTo });
    }
    return cluster.add("vm", `${vmId}`, {
      vmId,
      node,
      generation: cluster.store.next(`proxmox generation ${vmId}`),
      macAddress: nextMacAddress(cluster),
      firstNics: settings.nics ?? [],
      status: "stopped",
      config: { ...defaults, ...settings },
      running: null,
    });
  });
}

/** Changes the configuration. A running VM changes its network at once, and all else at its next start. */
export const updateVm = (cluster: ProxmoxCluster, vmId: number, settings: Partial<VmConfig>): Vm =>
  cluster.request("update_vm", () => {
    const vm = getVm(cluster, vmId);
    checkSettings(cluster, vmId, settings, vm.config);
    const changed = { ...vm, config: { ...vm.config, ...settings } };
    cluster.objects("vm").put(`${vmId}`, changed);
    return changed;
  });

/**
 * Deletes a stopped VM, its disks and its HA resource, but no Kubernetes volumes.
 *
 * @param destroysUnreferencedDisks also deletes detached disks with its id
 */
export function deleteVm(
  cluster: ProxmoxCluster,
  vmId: number,
  { destroysUnreferencedDisks }: { readonly destroysUnreferencedDisks: boolean },
): void {
  const { node } = getVm(cluster, vmId);
  const check = (): void => {
    const { config, status } = getVm(cluster, vmId);
    checkPrivileges(cluster, `/vms/${vmId}`, "VM.Allocate");
    if (config.isProtected) {
      throw proxmoxError(500, `can't remove VM ${vmId} - protection mode enabled`);
    }
    if (status === "running") throw proxmoxError(500, `VM ${vmId} is running - destroy failed`);
  };
  cluster.task("delete_vm", ["qmdestroy", `${vmId}`, node], check, () => {
    const volumes = cluster.objects("volume");
    for (const disk of disksOf(cluster, vmId)) {
      if (disk.ownerVmId === vmId) volumes.remove(keyOf(disk));
      else detach(cluster, disk.id, vmId);
    }
    for (const volume of cluster.all("volume")) {
      if (destroysUnreferencedDisks && volume.ownerVmId === vmId) volumes.remove(keyOf(volume));
    }
    purgeFromHa(cluster, `vm:${vmId}`);
    cluster.objects("vm").remove(`${vmId}`);
  });
}
