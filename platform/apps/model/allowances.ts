import { platformAllowances } from "../../../config/model/cluster/clusterAllowances";
import { type Allowance, exactRoom } from "../../../config/model/storage/allowances";
import { hcloudStorageClass } from "../../../config/model/storage/volumeClasses";
import type { Settings } from "../../../config/sections/settings";
import type { App } from "./app";
import { appsIn } from "./resolved";

export function appAllowances(app: Pick<App, "name" | "site" | "volumes">): readonly Allowance[] {
  const sizesGiB = Object.values(app.volumes);
  if (app.site !== "vps" || sizesGiB.length === 0) return [];
  const subject = { namespace: app.name, storageClass: hcloudStorageClass };
  return [{ ...subject, ...exactRoom(sizesGiB), source: "application", owner: app.name }];
}

/** All allowances of the settings. The applications of `createApp` are in no settings. */
export const allowancesOf = (settings: Settings): readonly Allowance[] => [
  ...appsIn(settings).flatMap(appAllowances),
  ...platformAllowances(settings),
];
