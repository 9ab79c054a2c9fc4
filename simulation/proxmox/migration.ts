import type { ProxmoxCluster } from "./cluster";
import { getHost, proxmoxError } from "./home";
import type { Vm } from "./objects";
import { getVm } from "./vms";
import { disksOf } from "./volumes";

/** Moves a VM with its disks to another host, as `qm migrate --online --with-local-disks` does. */
export const migrateVm = (cluster: ProxmoxCluster, vmId: number, node: string): Vm =>
  cluster.request("migrate_vm", () => {
    const vm = getVm(cluster, vmId);
    const disks = disksOf(cluster, vmId);
    getHost(cluster.store, node);
    if (vm.config.mappings.length > 0) {
      throw proxmoxError(500, "can't migrate VM which uses local devices: hostpci0");
    }
    const foreign = disks.find(({ ownerVmId }) => ownerVmId !== vmId);
    if (foreign !== undefined) {
      throw proxmoxError(500, `can't migrate local disk '${foreign.id}': owned by other VM`);
    }
    for (const disk of disks) cluster.objects("volume").put(disk.id, { ...disk, node });
    const moved = { ...vm, node, firstNode: vm.firstNode ?? vm.node };
    cluster.objects("vm").put(`${vmId}`, moved);
    return moved;
  });
