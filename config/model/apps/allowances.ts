import type { App } from "./app";
import { hcloudStorageClass } from "../storage/volumeClasses";
import { type Allowance, exactRoom } from "../storage/allowances";
import type { Settings } from "../../sections/settings";
import { appsIn } from "./resolved";
import { platformAllowances } from "../cluster/clusterAllowances";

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
