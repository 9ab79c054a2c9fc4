import type { App } from "../../platform/apps/model/apps";
import type { PartialSettings } from "../../config/checks/common/check";
import { podsOfApps } from "../../platform/apps/checks/apps";

/** Memory of all applications of a site. One VPS runs those of both while the other one is down. */
export function memoryOfApps(settings: PartialSettings, site: App["site"]) {
  const pods = podsOfApps(settings, site);
  const total = (kind: "requestsMiB" | "limitsMiB"): number =>
    pods.reduce((sum, pod) => sum + pod[kind], 0);
  return { requestsMiB: total("requestsMiB"), limitsMiB: total("limitsMiB") };
}
