import { hetznerMachines } from "./hetzner/machines";
import type { MachineVendor } from "./machine";
import { ownMachineVendor } from "./own/machines";
import { proxmoxMachines } from "./proxmox/machines";
import type { Store } from "./store";

export const machineVendors = (store: Store): readonly MachineVendor[] => [
  hetznerMachines(store),
  proxmoxMachines(store),
  ownMachineVendor(store),
];
