import type { App } from "../../model/apps/apps";
import { volumeName } from "../../model/apps/names";
import type { AppEntry } from "../../model/apps/validEntries";
import { type Allowance, appAllowances, missingRooms } from "../../model/storage/allowances";
import { hcloudStorageClass } from "../../model/storage/volumeClasses";
import { changesFix } from "../../problems/fix";
import type { Problem } from "../../problems/problem";
import type { DeployedApp } from "./changes";

/**
 * The claim of a removed volume stays in its namespace. So the API server would refuse a new or larger volume of the
 * same update, after other resources have changed.
 *
 * @param others the allowances that no application brings
 */
export const keptClaimProblems = (
  deployed: readonly DeployedApp[],
  entries: readonly AppEntry<App>[],
  others: readonly Allowance[],
): readonly Problem[] =>
  entries.flatMap(({ path, app }) => {
    const existing = deployed.find(({ name }) => name === app.name)?.volumes ?? [];
    const wanted = new Map(
      Object.entries(app.volumes).map(([mount, sizeGiB]) => [volumeName(mount), sizeGiB]),
    );
    const kept = existing.filter(({ name, site }) => site === "vps" && !wanted.has(name));
    const asksMore = [...wanted].some(
      ([name, sizeGiB]) =>
        !existing.some((volume) => volume.name === name && volume.sizeGiB >= sizeGiB),
    );
    if (app.site !== "vps" || !asksMore) return [];
    const own = appAllowances(app);
    const subject = { namespace: app.name, storageClass: hcloudStorageClass };
    const claims = kept.map(({ sizeGiB }) => ({ ...subject, count: 1, totalGiB: sizeGiB }));
    return missingRooms([...own, ...claims], [...own, ...others]).map(({ count, totalGiB }) => ({
      path: `${path}.volumes`,
      message: `'${app.name}' has no room at Hetzner for a new or larger volume, because the claims of its removed volumes stay: ${kept.map(({ name }) => name).join(", ")}`,
      ...changesFix(
        [
          { path: `hetznerVolumes.${app.name}.count`, value: count },
          { path: `hetznerVolumes.${app.name}.totalGiB`, value: totalGiB },
        ],
        "first deploy only the removal and delete those claims (docs/applications/apps.md#delete-data)",
      ),
    }));
  });
