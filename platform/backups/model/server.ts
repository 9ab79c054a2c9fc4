import { appsIn } from "../../apps/model/resolved";
import type { BucketSettings } from "../../../config/sections/bucket";
import { daysPerMonth, nextDays } from "../../../base/cron";
import type { CoreSettings, Site } from "../../../config/sections/settings";
import type { ValidParts } from "../../../config/sections/values/validParts";
import { backupNamespace, sitesWithServer } from "../../../config/model/backups/volumeServers";

/** Deployment and Service of the backup server of a site. */
export const serverName = (site: Site): string => `server-${site}`;
export const serverPort = 8000;

/** The CronJob that verifies and expires backups. Commands use it as the template of their jobs. */
export const maintenanceName = "maintenance";

/** A repository as its client reaches it. */
export const repositoryUrl = (name: string, site: Site): string =>
  `rest:http://${serverName(site)}.${backupNamespace}.svc.cluster.local:${serverPort}/${name}/`;

/** Has the repositories, below the prefix. No application can have its name. */
export const repositoriesFolder = "_repositories";

/** Has a file for each repository, with the part of its data that was verified last. */
export const verifiedFolder = "_verified";

/** A pattern of `case`: restic's exit codes for a folder without a repository, and for a repository of another cluster. */
export const notOursCodes = "10 | 12";

/** The path of a repository in the bucket. */
export const repositoryPath = ({ prefix }: Pick<BucketSettings, "prefix">, name: string): string =>
  `${prefix}/${repositoriesFolder}/${name}`;

/** Four hours after the backups. A schedule with several hours has one maintenance on each of its days. */
export function maintenanceCron(cron: string): string {
  const [minute = "", hour = "", ...days] = cron.trim().split(/\s+/);
  if (!/^\d+ \d+$/.test(`${minute} ${hour}`)) return [43, 7, ...days].join(" ");
  const later = Number(hour) + 4;
  return [minute, later % 24, ...(later < 24 ? days : nextDays(days))].join(" ");
}

/** By default, the verification downloads all data at most once a month. It runs on each day with a backup. */
export const verifyRunsOf = ({
  cron = "0 0 * * *",
  verifyRuns,
}: {
  readonly cron?: string | undefined;
  readonly verifyRuns?: number | undefined;
}): number => verifyRuns ?? Math.ceil(daysPerMonth(cron));

/** The sites that have a backup server, as far as the stack file tells. */
export const backupSites = (
  settings: ValidParts<Pick<CoreSettings, "nodes" | "apps" | "appBackups" | "backup">>,
): readonly Site[] =>
  settings.appBackups === undefined ? [] : sitesWithServer(settings, appsIn(settings));
