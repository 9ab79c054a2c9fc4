import type { App } from "../model/apps";
import { volumeName } from "../model/names";
import type { AppEntry } from "../model/validEntries";
import {
  type Allowance,
  blockedRooms,
  type ClaimRoom,
} from "../../../config/model/storage/allowances";
import { appAllowances } from "../model/allowances";
import { hcloudStorageClass } from "../../../config/model/storage/volumeClasses";
import { changesFix } from "../../../config/problems/fix";
import type { Problem } from "../../../config/problems/problem";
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
    if (app.site !== "vps") return [];
    const subject = { namespace: app.name, storageClass: hcloudStorageClass };
    const claimOf = (name: string, totalGiB: number): ClaimRoom => ({
      ...subject,
      name,
      count: 1,
      totalGiB,
    });
    const existing = (deployed.find(({ name }) => name === app.name)?.volumes ?? [])
      .filter(({ site }) => site === "vps")
      .map(({ name, sizeGiB }) => claimOf(name, sizeGiB));
    const wanted = Object.entries(app.volumes).map(([mount, sizeGiB]) =>
      claimOf(volumeName(mount), sizeGiB),
    );
    const kept = existing.filter((claim) => !wanted.some(({ name }) => name === claim.name));
    // Another check refuses a smaller volume.
    if (kept.length === 0) return [];
    const allowances = [...appAllowances(app), ...others];
    return blockedRooms(existing, wanted, allowances).map(({ count, totalGiB }) => ({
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
