import type { NodeSettings } from "../../sections/settings";
import { serverTypes } from "../../sections/values/serverTypes";

/** Hetzner's disks of 40, 80 and 160 GB have 38.1, 76.3 and 152.6 GiB. */
export const hetznerDiskGiB = (nominalGB: number): number => (nominalGB * 1.024e9) / 2 ** 30;

/** The system disk with which a node is created, without the volumes of an existing machine. */
export function systemDiskGiB(node: NodeSettings): number {
  if (node.site === "vps") return hetznerDiskGiB(serverTypes[node.serverType].diskGiB);
  if (node.machine === undefined) return node.systemDiskGiB;
  const { disk, dataDisk, volumesGiB = 0 } = node.machine;
  return disk.sizeGiB - (dataDisk === undefined ? volumesGiB : 0);
}

/** Disk space for Talos, images, logs and ephemeral storage. */
export const systemGiB = 20;

/**
 * A disk image has the partitions of two boot loaders and META (4,103 MiB); STATE has 100 MiB. Talos
 * deletes the unused boot loader, but its gap is too small for EPHEMERAL.
 */
const bootMiB = 4_224;

/** What remains for EPHEMERAL, which is `/var`. */
export const ephemeralMiB = (diskGiB: number, localPathGiB: number): number =>
  Math.floor((diskGiB - localPathGiB) * 1_024) - bootMiB;
