import { backupLabel } from "../../../components/backup/names";
import { ownerLabel } from "../../../config/model/backups/buckets";
import { claimsJobName } from "../../../config/model/cluster/claimBackups";
import { type Report, reportsOf, reportsPath } from "../../../config/model/backups/reports";
import { backupNamespace } from "../../../config/model/backups/server";
import { type Json, textAt } from "../../../config/base/json";
import { namespace as bucketsNamespace } from "../../../features/buckets/requests";
import { maximumAgeHours } from "../../backups/age";
import { printable } from "../../base/terminal/printable";
import type { Cluster } from "../../stack/cluster/cluster";
import { createdAt, labelOf, nameOf, qualifiedName } from "../../stack/cluster/objects";
import { type Finding, ok, problem } from "../checks/check";
import { claimKey, runningBackups } from "../runningBackups";

/* The backups that only `hybrid:backup` takes: buckets, and the claims that no application declares. */

export const hoursSince = (time: string, now: Date): number =>
  (now.getTime() - Date.parse(time)) / 3_600_000;

export const limitOf = (cronJob: Json, now: Date): number =>
  maximumAgeHours(textAt(cronJob, "spec", "schedule"), now) ?? 0;

const ageText = (hours: number): string => `the newest backup is ${hours.toFixed(1)} hours old`;

export const underWay = "a backup is running. 'hybrid status' shows its progress";

/** The keys of the backups that are under way. They are neither failed nor too old. */
export async function runningKeys(cluster: Cluster): Promise<readonly string[]> {
  const labelSelector = Object.keys(backupLabel).join();
  const [pods, jobs] = await Promise.all([
    cluster.list("/api/v1/pods", { labelSelector }),
    cluster.list("/apis/batch/v1/jobs"),
  ]);
  return (await runningBackups(cluster, { pods, jobs })).map(({ key }) => key);
}

/** Judges the age of a CronJob's newest backup, whose time is "" if there is none. */
export function checkCronJob(
  cronJob: Json,
  subject: string,
  fix: string,
  now: Date,
  time = textAt(cronJob, "status", "lastSuccessfulTime"),
): Finding {
  const hours = hoursSince(time || createdAt(cronJob), now);
  const seen = time === "" ? "no backup yet" : ageText(hours);
  return hours <= limitOf(cronJob, now) ? ok(subject, seen) : problem(subject, seen, fix);
}

function checkReport(report: Report, limit: number, now: Date): readonly Finding[] {
  const { owner, name, error, lastSuccess, isGone } = report;
  if (isGone) return [];
  const fault = (seen: string) => [problem(`${owner}/${name}`, seen, `hybrid backup ${owner}`)];
  if (error !== undefined) return fault(`the last backup failed: ${printable(error)}`);
  const hours = lastSuccess === undefined ? 0 : hoursSince(lastSuccess, now);
  return hours > limit ? fault(ageText(hours)) : [];
}

/** Reports each claim, and the buckets of each owner, without a recent backup. */
export async function checkOtherBackups(
  cluster: Cluster,
  now: Date,
  running: readonly string[] = [],
): Promise<readonly Finding[]> {
  const cronJobsIn = (namespace: string): Promise<readonly Json[]> =>
    cluster.findAll(`/apis/batch/v1/namespaces/${namespace}/cronjobs`);
  const [ofServer, ofBuckets, reports] = await Promise.all([
    cronJobsIn(backupNamespace),
    cronJobsIn(bucketsNamespace),
    cluster.find(reportsPath),
  ]);
  const claimJobs = ofServer.filter((one) =>
    [claimsJobName("home"), claimsJobName("vps")].includes(nameOf(one)),
  );
  const faults = claimJobs
    .slice(0, 1)
    .flatMap((job) =>
      reportsOf(reports).flatMap((one) =>
        running.includes(claimKey(one))
          ? ok(`${one.owner}/${one.name}`, underWay)
          : checkReport(one, limitOf(job, now), now),
      ),
    );
  // One claim that fails makes its whole job fail.
  const claims =
    faults.length > 0
      ? faults
      : claimJobs.map((job) => {
          const name = nameOf(job);
          const fix = `kubectl -n ${backupNamespace} create job --from=cronjob/${name} ${name}-${now.getTime()}`;
          return checkCronJob(job, name, fix, now);
        });
  const buckets = ofBuckets.flatMap((job) => {
    const owner = labelOf(job, ownerLabel);
    if (owner === "") return [];
    if (running.includes(qualifiedName(job))) return ok(`buckets of ${owner}`, underWay);
    return checkCronJob(job, `buckets of ${owner}`, `hybrid backup ${owner}`, now);
  });
  return [...claims, ...buckets];
}
