import { inferenceNamespace, modelsClaim } from "../../../components/inference/names";
import { appsIn } from "../../../config/apps/resolved";
import { type JsonObject, textAt } from "../../../config/json";
import { volumeName } from "../../../config/planning/appNames";
import { hcloudStorageClass, homeClassOfVolume } from "../../../config/planning/volumeClasses";
import type { Settings } from "../../../config/schema";
import { claimOfVolume } from "../../backups/loss/loss";
import { capacityOf } from "../../backups/recovery/offeredDisks";

interface ClaimSetting {
  readonly claim?: string;
  readonly path: string;
  /** In GiB. */
  readonly value: string | number;
  readonly storageClass?: string;
}

const claimSettings = (settings: Settings): readonly ClaimSetting[] => [
  ...appsIn(settings).flatMap((app, index) =>
    Object.entries(app.volumes).map(([mount, value]) => ({
      claim: `${app.name}/${volumeName(mount)}`,
      path: `apps[${index}].volumes.${mount}`,
      value,
      storageClass: app.site === "vps" ? hcloudStorageClass : homeClassOfVolume(app, mount),
    })),
  ),
  ...(settings.features ?? []).flatMap(({ key, plan }) =>
    (plan.fixedSettings ?? []).map((one) => ({ ...one, path: `${key}.${one.path}` })),
  ),
  {
    claim: `${inferenceNamespace}/${modelsClaim}`,
    path: "inference.volumeGiB",
    value: settings.inference.hostname === undefined ? 0 : settings.inference.volumeGiB,
  },
];

/** The claims of the stack file that their surviving disks cannot satisfy. `claimPolicy` refuses those of other sources. */
export const unfitClaims = (
  settings: Settings,
  volumes: readonly JsonObject[],
): readonly string[] =>
  claimSettings(settings).flatMap(({ claim, path, value, storageClass }) => {
    const volume = volumes.find((one) => claimOfVolume(one) === claim);
    if (volume === undefined) return [];
    const disk = `hybrid:${path}: the surviving disk of ${claim} has`;
    const former = textAt(volume, "spec", "storageClassName");
    if ((storageClass ?? former) !== former)
      return `${disk} the class ${former}, got ${storageClass}. Fix: undo the change of 'site', 'node' or 'datastores'. After the restore: docs/apps.md#move-or-shrink-volumes`;
    const sizeGiB = Math.floor(capacityOf(volume) / 2 ** 30);
    return Number(value) > sizeGiB
      ? `${disk} ${sizeGiB} GiB, got ${value}. Fix: set it to ${sizeGiB}, and raise it after the restore`
      : [];
  });
