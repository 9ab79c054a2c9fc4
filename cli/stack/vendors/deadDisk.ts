import { type MachineShare, shareName } from "../../../config/model/storage/machineShares";
import { appsIn } from "../../../platform/apps/model/resolved";
import { sharedDirectoriesOf } from "../../../platform/apps/model/sharedDirectories";
import { machineOfApp } from "../../../platform/apps/model/volumeClasses";
import type { Settings } from "../../../config/sections/settings";

/* What `status`, `doctor` and `restore` print about a disk that a machine lacks. */

export const deadDiskRunbook = "docs/runbooks/disaster.md#a-dead-disk";

export const deadDiskFix = (address: string): string =>
  `check the cables of the disk, and restart the machine. If it is dead, replace it, and run 'hybrid node add ${address}', then 'hybrid restore' (${deadDiskRunbook})`;

/** Such as `, which stops immich`. @param filesystem of a share; without it, the disk of the node's volumes */
export function stoppedText(settings: Settings, node: string, filesystem?: string): string {
  const users = appsIn(settings).filter(
    (app) =>
      (!filesystem &&
        Object.keys(app.volumes).length > 0 &&
        machineOfApp(settings, app) === node) ||
      sharedDirectoriesOf(app, settings).some(
        ({ storage }) => storage?.node === node && storage.filesystem === filesystem,
      ),
  );
  return users.length > 0 ? `, which stops ${users.map(({ name }) => name).join(", ")}` : "";
}

export const missingShareText = (settings: Settings, share: MachineShare, fault: string): string =>
  `the disk of the share ${shareName(share)} is ${fault}${stoppedText(settings, share.node, share.filesystem)}`;
