import { printedChange } from "../../../config/problems/printedFix";
import { formatValue } from "../../../config/problems/problem";
import type { HomeNodeSettings } from "../../../config/sections/settings";
import { keyName } from "../../../config/problems/wording";

export const systemDiskInterface = "scsi0";

interface Disk {
  readonly interface: string;
  readonly size?: number | undefined;
  readonly datastoreId?: string | undefined;
}

/**
 * The error for settings that an existing VM would ignore; undefined if its system disk has them.
 *
 * @param disks the disks that the VM has after this run
 */
export function systemDiskError(
  { name, systemDiskGiB }: HomeNodeSettings,
  datastore: string,
  disks: readonly Disk[] = [],
  stack?: string,
): string | undefined {
  const { size = systemDiskGiB, datastoreId = datastore } =
    disks.find((disk) => disk.interface === systemDiskInterface) ?? {};
  if (size !== systemDiskGiB) {
    return (
      `${keyName("nodes")}: ${name}: the existing VM keeps its systemDiskGiB of ${size}, got ${systemDiskGiB}. ` +
      `Fix: in the stack file, set systemDiskGiB of ${name} to ${size}, or replace the node (docs/runbooks/nodes.md#replace-a-node)`
    );
  }
  if (datastoreId === datastore) return undefined;
  const path = "sites.home.proxmox.diskDatastore";
  return (
    `${keyName(path)}: the disk of ${name} stays on ${formatValue(datastoreId)} until you move it in Proxmox and refresh the stack, ` +
    `got ${formatValue(datastore)}. Fix: ${printedChange({ path, value: datastoreId }, stack)}`
  );
}
