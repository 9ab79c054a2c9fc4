import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { ProxmoxCluster } from "../../../../simulation/proxmox/cluster";
import type { Store } from "../../../../simulation/store";

/** An object that a vendor still has after the cluster was destroyed. */
export interface Leftover {
  readonly what: string;
  /** Whether its StorageClass retains it. */
  readonly isRetained: boolean;
}

export function leftovers(world: Store): readonly Leftover[] {
  const cloud = new HetznerCloud(world);
  // The operator created the image of Talos.
  const created = cloud.allObjects().filter(({ kind }) => kind !== "image");
  return [
    ...created.map(({ kind, id }) => ({
      what: `${kind} ${cloud.get(kind, id).name} at Hetzner`,
      isRetained: cloud.get(kind, id).name.startsWith("pvc-"),
    })),
    ...new ProxmoxCluster(world).allObjects().map(({ kind, id }) => ({
      what: `${kind} ${id} at home`,
      // Proxmox CSI gives the disks of claims this name.
      isRetained: id.includes(":vm-9999-pvc-"),
    })),
  ];
}
