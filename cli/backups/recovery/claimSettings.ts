import { inferenceNamespace, modelsClaim } from "../../../components/gpuInference/names";
import { appsIn } from "../../../platform/apps/model/resolved";
import { volumeName } from "../../../platform/apps/model/names";
import { hcloudStorageClass } from "../../../config/model/storage/volumeClasses";
import { homeClassOfVolume } from "../../../platform/apps/model/volumeClasses";
import type { Settings } from "../../../config/sections/settings";

interface ClaimSetting {
  readonly claim?: string;
  readonly path: string;
  /** In GiB. */
  readonly value: string | number;
  readonly storageClass?: string;
}

/** The settings that give claims their sizes. */
export const claimSettings = (settings: Settings): readonly ClaimSetting[] => [
  ...appsIn(settings).flatMap((app, index) =>
    Object.entries(app.volumes).map(([mount, value]) => ({
      claim: `${app.name}/${volumeName(mount)}`,
      path: `apps[${index}].volumes.${mount}`,
      value,
      storageClass: app.site === "vps" ? hcloudStorageClass : homeClassOfVolume(app, mount),
    })),
  ),
  ...(settings.features ?? []).flatMap(({ key, plan }) =>
    (plan.fixedSettings ?? []).map((setting) => ({ ...setting, path: `${key}.${setting.path}` })),
  ),
  {
    claim: `${inferenceNamespace}/${modelsClaim}`,
    path: "inference.volumeGiB",
    value: settings.inference.hostname === undefined ? 0 : settings.inference.volumeGiB,
  },
];
