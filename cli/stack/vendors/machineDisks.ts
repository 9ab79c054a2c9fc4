import {
  type Content,
  disksMatching,
  eraseCode,
  type Hardware,
  partitionOf,
} from "../../../components/talosNode/machines/own/hardware";
import { volumesLabel } from "../../../components/talosNode/machines/own/installation";
import { type MachineShare, placeIn } from "../../../config/model/storage/machineShares";
import { diskName } from "../../../config/sections/machine";
import type { MachineNode } from "../../../config/model/nodes/topology";
import { volumesGiBOf } from "../../../config/model/storage/volumeClasses";
import type { Settings } from "../../../config/sections/settings";
import { inputsOf, type Resource } from "../state/resources";
import { deadDiskFix, deadDiskRunbook, missingShareText } from "./deadDisk";

/* Whether a machine has the disks of its volumes and its shares. */

/** Why the data on a machine may be lost. A loose cable looks like a dead disk, so it confirms no loss. */
export interface DiskDoubt {
  readonly cause: string;
  readonly fix: string;
  readonly isMissing?: true;
  /** The owner has confirmed the loss: `hybrid node add` has erased another `dataDisk`. */
  readonly isReplaced?: true;
}

const missing = ({ address }: MachineNode, cause: string): DiskDoubt => ({
  cause,
  fix: deadDiskFix(address),
  isMissing: true,
});

/** Of a node that runs. Talos leaves an empty directory where it has not mounted the partition. */
export function volumesDoubt(node: MachineNode, hardware: Hardware): DiskDoubt | undefined {
  const { dataDisk } = node.machine;
  for (const key of ["disk", "dataDisk"] as const) {
    const wanted = node.machine[key];
    if (wanted && disksMatching(hardware, wanted).length === 0)
      return missing(node, `the disk with ${diskName(wanted)} (machine.${key}) is missing`);
  }
  if (volumesGiBOf(node) === 0) return undefined;
  const [own] = disksMatching(hardware, dataDisk ?? node.machine.disk);
  const other = hardware.disks.find((disk) => disk !== own && partitionOf(disk, volumesLabel));
  if (other !== undefined) {
    const cause = `${other.device} has a partition with volumes, and is not their disk in the stack file`;
    const fix = `name it there again. If it is dead or replaced, unplug it, and restart the machine (${deadDiskRunbook})`;
    return { cause, fix, isMissing: true };
  }
  if (own?.contents.length === 0 && dataDisk?.erase === eraseCode(own)) {
    const cause = "the new disk for the volumes has none of them yet";
    return { cause, fix: "hybrid restore", isMissing: true, isReplaced: true };
  }
  const partition = own && partitionOf(own, volumesLabel);
  if (partition?.mountPoint) return undefined;
  return missing(
    node,
    `the partition with the volumes is ${partition ? "not mounted" : "missing"}`,
  );
}

export const fileSystemOf = ({ disks }: Hardware, uuid: string): Content | undefined =>
  disks.flatMap(({ contents }) => contents).find((content) => content.uuid === uuid);

/** Where the last deployment has put a share, by the DaemonSet that links it; undefined if the state has none. */
export const deployedPlace = (
  share: MachineShare,
  resources: readonly Resource[],
): MachineShare | undefined => placeIn(resources.map(inputsOf), share);

/** @param resources of the state. Talos mounts a new disk only after a deployment */
export function shareDoubt(
  settings: Settings,
  share: MachineShare,
  node: MachineNode,
  hardware: Hardware,
  resources: readonly Resource[],
): DiskDoubt | undefined {
  if (share.filesystem === undefined) return undefined;
  const found = fileSystemOf(hardware, share.filesystem);
  const deployed = deployedPlace(share, resources);
  const isDue =
    hardware.isNode && deployed?.node === node.name && deployed.filesystem === share.filesystem;
  if (found && (!isDue || found.mountPoint)) return undefined;
  return missing(
    node,
    missingShareText(settings, share, `${found ? "not mounted" : "missing"} (${share.filesystem})`),
  );
}
