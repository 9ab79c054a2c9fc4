import {
  contentsText,
  type Content,
  type Disk,
  disksMatching,
  type Hardware,
  momentCode,
  partitionOf,
} from "../../../components/talosNode/machines/own/hardware";
import { talosLabels, volumesLabel } from "../../../components/talosNode/machines/own/installation";
import { shareKey } from "../../../config/model/storage/machineShares";
import { diskSelector } from "../../../config/sections/machine";
import type { MachineNode } from "../../../config/model/nodes/topology";
import type { AnyShare } from "../../../config/sections/sharedStorage";
import { printable } from "../../base/terminal/printable";
import { identityOf, shareOn, titleOf, unrecognized } from "../../deploy/interview/machine";

/* What each disk of a running node can become. */

export interface RunningNode {
  readonly node: MachineNode;
  readonly hardware: Hardware;
  readonly shares: readonly AnyShare[];
}

export const hasDeadDataDisk = ({ node, hardware }: RunningNode): boolean =>
  node.machine.dataDisk !== undefined &&
  !hardware.disks.some((disk) => partitionOf(disk, volumesLabel));

/** Why a disk cannot be formatted. */
export function useOf(running: RunningNode, disk: Disk): string | undefined {
  const { node, hardware, shares } = running;
  const share = shareOn(disk, shares);
  const { dataDisk } = node.machine;
  const { mountPoint } = disk.contents.find((content) => content.mountPoint) ?? {};
  if (disksMatching(hardware, node.machine.disk).includes(disk)) return "is the disk of Talos";
  if (dataDisk && !hasDeadDataDisk(running) && disksMatching(hardware, dataDisk).includes(disk))
    return "has the id of machine.dataDisk";
  if (share) return `is the disk of hybrid:${shareKey(share)}`;
  if (mountPoint) return `is mounted at ${mountPoint}`;
  return disk.isWritable ? undefined : "is read-only";
}

/** Why a file system cannot become a share. */
export function joinRefusal(
  { hardware, shares }: RunningNode,
  content: Content,
): string | undefined {
  const { format, uuid, mountPoint } = content;
  const disk = hardware.disks.find(({ contents }) => contents.includes(content));
  const own = disk?.contents.find(({ label }) => talosLabels.includes(label));
  const share = shares.find(({ filesystem }) => uuid && filesystem === uuid);
  if (share) return `it is hybrid:${shareKey(share)}`;
  if (own) return `Talos takes the partition ${own.label} of that disk for its own`;
  if (mountPoint) return `it is mounted at ${mountPoint}`;
  // A file system on the whole disk beside partitions is a remnant, and its mount would overwrite them.
  const hasMbr = content.device === disk?.device && disk.contents.length > 1;
  if (!uuid || hasMbr || !["ext4", "xfs"].includes(format))
    return "Talos mounts only ext4 and XFS, and none behind an MBR";
  if (
    hardware.disks.flatMap(({ contents }) => contents).filter((found) => found.uuid === uuid)
      .length > 1
  )
    return "another file system has the same UUID, so unplug one of them";
  return undefined;
}

export const copyFiles = "docs/start/machines.md#files-on-another-file-system";

export function diskLines(running: RunningNode): readonly string[] {
  const linesOf = (disk: Disk): readonly string[] => {
    const use = useOf(running, disk);
    const identity = identityOf(running.hardware, disk);
    const role = hasDeadDataDisk(running)
      ? identity && `--data-disk ${JSON.stringify(diskSelector(identity)[1])} `
      : "";
    const contents = disk.contents.flatMap((content) => {
      const refusal = joinRefusal(running, content);
      const has = `has ${contentsText([content])}`;
      if (refusal === undefined)
        return [has, `  to keep its files: --filesystem ${content.uuid ?? ""}`];
      return use ? [] : [has, `  cannot join: ${refusal}`, `  to keep its files: ${copyFiles}`];
    });
    const ifUnused = disk.contents.length === 0 ? [unrecognized] : [];
    const lines = [
      ...(use ? [use] : ifUnused),
      ...contents,
      ...(use || role === undefined
        ? []
        : [`to erase the whole disk: ${role}--format ${momentCode(disk)}`]),
    ];
    return [`  ${titleOf(disk)}`, ...lines.map((line) => `    ${printable(line)}`)];
  };
  return [`Disks of ${running.node.name}`, ...running.hardware.disks.flatMap(linesOf)];
}
