import type { ProxmoxCluster } from "./cluster";
import { proxmoxError } from "./home";
import type { Volume } from "./objects";
import { checkPrivileges } from "./permissions";
import { getVm } from "./vms";
import { allocate, disksOf, getVolume, keyOf, placesOf, setPlaces } from "./volumes";

/** VM id in the names of volumes that the CSI driver creates. */
export const csiVmId = 9999;
const slotsOfScsi = 31;

export type KubernetesVolume = Pick<Volume, "datastoreId" | "node" | "sizeGiB"> & {
  readonly name: string;
};

/** Creates an unattached volume, as the CSI driver does. */
export const createKubernetesVolume = (cluster: ProxmoxCluster, volume: KubernetesVolume): Volume =>
  cluster.request("create_volume", () => {
    checkPrivileges(cluster, `/storage/${volume.datastoreId}`, "Datastore.AllocateSpace");
    return allocate(cluster, { ...volume, ownerVmId: csiVmId, attachedTo: null });
  });

/** Attaches a volume to a VM in the first free slot after the system disk. */
export const attachVolume = (cluster: ProxmoxCluster, volumeId: string, vmId: number): Volume =>
  cluster.request("update_vm", () => {
    checkPrivileges(cluster, `/vms/${getVm(cluster, vmId).vmId}`, "VM.Config.Disk");
    const volume = getVolume(cluster, volumeId, getVm(cluster, vmId).node);
    checkPrivileges(cluster, `/storage/${volume.datastoreId}`, "Datastore.Allocate");
    const used = new Set(disksOf(cluster, vmId).map(({ attachedTo }) => attachedTo?.slot));
    let number = 1;
    while (used.has(`scsi${number}`)) number += 1;
    if (number >= slotsOfScsi) throw proxmoxError(500, `VM ${vmId} has no free scsi slot`);
    const attached = { ...volume, attachedTo: { vmId, slot: `scsi${number}` } };
    setPlaces(cluster, volume, [...placesOf(volume), attached.attachedTo]);
    return attached;
  });

export function resizeDisk(
  cluster: ProxmoxCluster,
  vmId: number,
  slot: string,
  sizeGiB: number,
): void {
  const check = (): void => {
    checkPrivileges(cluster, `/vms/${vmId}`, "VM.Config.Disk");
  };
  cluster.task("resize_disk", ["resize", `${vmId}`, getVm(cluster, vmId).node], check, () => {
    const disk = disksOf(cluster, vmId).find(({ attachedTo }) => attachedTo?.slot === slot);
    if (disk === undefined) throw proxmoxError(500, `disk '${slot}' does not exist`);
    if (sizeGiB < disk.sizeGiB) throw proxmoxError(500, "shrinking disks is not supported");
    cluster.objects("volume").put(keyOf(disk), { ...cluster.get("volume", keyOf(disk)), sizeGiB });
  });
}

export function deleteVolume(cluster: ProxmoxCluster, volumeId: string, host?: string): void {
  cluster.request("delete_volume", () => {
    const volume = getVolume(cluster, volumeId, host);
    const { attachedTo, datastoreId } = volume;
    checkPrivileges(cluster, `/storage/${datastoreId}`, "Datastore.Allocate");
    if (attachedTo !== null) {
      throw proxmoxError(500, `unable to remove '${volumeId}' - it is used by a VM`);
    }
    cluster.objects("volume").remove(keyOf(volume));
  });
}
