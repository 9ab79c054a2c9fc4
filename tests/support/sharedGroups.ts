import { atlas, hostsSetting, type PciDevice } from "../../simulation/proxmox/home";
import { changeSetting } from "../../simulation/settings";
import type { Store } from "../../simulation/store";

/** A device in the IOMMU group of the example's GPU. */
export const neighbour = (path: string, ...classes: readonly string[]): PciDevice => ({
  path,
  classes,
  id: "8086:0001",
  subsystemId: "8086:0000",
  iommuGroup: 14,
});

export const nvmeDisk: PciDevice = neighbour("0000:02:00", "0x010802");

/** Gives the example's host these devices beside its GPU. */
export function installBesideGpu(world: Store, ...devices: readonly PciDevice[]): void {
  changeSetting(world, hostsSetting, [{ ...atlas, pciDevices: [...atlas.pciDevices, ...devices] }]);
}
