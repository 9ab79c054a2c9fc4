import type { ProxmoxCluster } from "./cluster";
import { canAccess, datastoreFor, getHost, proxmoxError } from "./home";
import type { Vm } from "./objects";
import { reserveResources } from "./vmPower";
import { getVm } from "./vms";
import { disksOf, keyOf } from "./volumes";

/** A VM with its configuration on another host. */
export const onHost = (vm: Vm, node: string): Vm => ({
  ...vm,
  node,
  firstNode: vm.firstNode ?? vm.node,
});

/** Moves a VM and its local disks to another host, as `qm migrate --online --with-local-disks` does. */
export const migrateVm = (cluster: ProxmoxCluster, vmId: number, node: string): Vm =>
  cluster.request("migrate_vm", () => {
    const vm = getVm(cluster, vmId);
    getHost(cluster.store, vm.node);
    const target = getHost(cluster.store, node);
    if (vm.config.mappings.length > 0) {
      throw proxmoxError(500, "can't migrate VM which uses local devices: hostpci0");
    }
    const local = disksOf(cluster, vmId).filter((disk) => !canAccess(cluster.store, node, disk));
    for (const disk of local) {
      if (disk.ownerVmId !== vmId) {
        throw proxmoxError(500, `can't migrate local disk '${disk.id}': owned by other VM`);
      }
      datastoreFor(target, disk.datastoreId, "images");
    }
    const moved = onHost(vm, node);
    if (vm.status === "running") reserveResources(cluster, moved);
    for (const disk of local) cluster.objects("volume").put(keyOf(disk), { ...disk, node });
    cluster.objects("vm").put(`${vmId}`, moved);
    return moved;
  });
