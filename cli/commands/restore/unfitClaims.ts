import type { PersistentVolume } from "../../../base/kubernetes/kinds/builtIn";
import type { Settings } from "../../../config/sections/settings";
import { claimOfVolume } from "../../backups/loss/loss";
import { claimSettings } from "../../backups/recovery/claimSettings";
import { capacityOf } from "../../backups/recovery/offeredDisks";
import { storageClassOf } from "../../stack/cluster/objects";

/** The claims of the stack file that their surviving disks cannot satisfy. `claimPolicy` refuses those of other sources. */
export const unfitClaims = (
  settings: Settings,
  volumes: readonly PersistentVolume[],
): readonly string[] =>
  claimSettings(settings).flatMap(({ claim, path, value, storageClass }) => {
    const volume = volumes.find((candidate) => claimOfVolume(candidate) === claim);
    if (volume === undefined) return [];
    const disk = `hybrid:${path}: the surviving disk of ${claim} has`;
    const former = storageClassOf(volume);
    if ((storageClass ?? former) !== former)
      return `${disk} the class ${former}, got ${storageClass}. Fix: undo the change of 'site', 'node' or 'datastores'. After the restore: docs/applications/apps.md#move-or-shrink-volumes`;
    const sizeGiB = Math.floor(capacityOf(volume) / 2 ** 30);
    return Number(value) > sizeGiB
      ? `${disk} ${sizeGiB} GiB, got ${value}. Fix: set it to ${sizeGiB}, and raise it after the restore`
      : [];
  });
