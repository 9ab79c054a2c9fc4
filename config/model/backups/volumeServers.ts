import type { PlacedApp } from "../../checks/common/check";
import type { CoreSettings, Site } from "../../sections/settings";
import type { ValidParts } from "../../sections/values/validParts";
import { runsWorkloads } from "../nodes/topology";

/* What the cluster must know of the servers that back up volumes. */

/** Has the key of the bucket, the servers, and all jobs that delete backups of volumes. */
export const backupNamespace = "hybrid-backup";

/** The CronJob that backs up the claims of a site. */
export const claimsJobName = (site: Site): string => `claims-${site}`;

type VolumeOwner = Pick<PlacedApp, "site" | "volumes" | "skipBackup">;

export const hasBackedUpVolume = ({ volumes, skipBackup = [] }: VolumeOwner): boolean =>
  Object.keys(volumes).some((path) => !skipBackup.includes(path));

/** The sites with a server, if volumes have a bucket. With `hybrid:backup`, any claim has backups. */
export function sitesWithServer(
  { backup, nodes = [] }: ValidParts<Pick<CoreSettings, "nodes" | "backup">>,
  apps: readonly VolumeOwner[],
): readonly Site[] {
  const withClaims =
    backup === undefined ? [] : nodes.filter((node) => node && runsWorkloads(node));
  const withData = [...apps.filter(hasBackedUpVolume), ...withClaims];
  return (["home", "vps"] as const).filter((site) =>
    withData.some((owner) => owner?.site === site),
  );
}
