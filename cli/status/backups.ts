import { type Json, type JsonObject, objectsAt, textAt } from "../../config/json";
import { databasesOf, namespace as databaseNamespace } from "../../features/postgres/databases";
import { isVolumeBackup } from "../appBackups/cronJob";
import { ageText } from "../backups/text";
import { maximumAgeHours } from "../doctor/backupAge";
import { controllerOf, nameOf, namespaceOf } from "../maintenance/objects";
import { conditionOf, type StatusContext } from "./context";
import {
  type BackupStatus,
  type Problem,
  type Report,
  type ServiceStatus,
  worstOf,
} from "./report";
import { groupBy } from "./snapshot";

/* The last backups, as the objects of the snapshot record them. It reads no bucket. */

interface Found extends Omit<BackupStatus, "ageSeconds"> {
  /** The name of its row. */
  readonly row: string;
  /** Its name for `hybrid backup`. */
  readonly owner: string;
}

/** By `<namespace>/<name>` of a CronJob of the platform: its row and its owner. */
const platformJobs: ReadonlyMap<string, readonly [string, string]> = new Map([
  ["etcd-backup/etcd-snapshot", ["kubernetes", "etcd"]],
  ["vault/vault-snapshot", ["vault", "vault"]],
]);

const latest = (times: readonly string[]): string => times.toSorted().at(-1) ?? "";

const limits = new Map<string, number>();

function limitSeconds(cron: string, now: number): number {
  const limit = limits.get(cron) ?? (maximumAgeHours(cron, new Date(now)) ?? Infinity) * 3_600;
  limits.set(cron, limit);
  return limit;
}

function ofCronJob({ cluster }: StatusContext, cronJob: JsonObject): readonly Found[] {
  const [namespace, name] = [namespaceOf(cronJob), nameOf(cronJob)];
  const part = platformJobs.get(`${namespace}/${name}`);
  if (part === undefined && !isVolumeBackup(cronJob)) return [];
  const jobs = cluster
    .in(namespace, "jobs")
    .filter((job) => textAt(controllerOf(job), "name") === name);
  const ends = (type: string): readonly string[] =>
    jobs.map((job) => textAt(conditionOf(job, type), "lastTransitionTime"));
  const time = latest([textAt(cronJob, "status", "lastSuccessfulTime"), ...ends("Complete")]);
  const age = cluster.secondsSince(time || textAt(cronJob, "metadata", "creationTimestamp"));
  const isOld = age > limitSeconds(textAt(cronJob, "spec", "schedule"), cluster.time);
  const state = latest(ends("Failed")) > time ? "failed" : isOld ? "overdue" : "ok";
  const [row, owner] = part ?? [namespace, namespace];
  return [{ row, owner, kind: part ? "snapshot" : "volumes", state, ...(time && { time }) }];
}

/** The condition is also false while a base backup runs. */
function ofDatabase(object: Json | undefined, owner: string): readonly Found[] {
  if (!objectsAt(object, "spec", "plugins").some(({ isWALArchiver }) => isWALArchiver)) return [];
  const base = conditionOf(object, "LastBackupSucceeded");
  const hasFailed =
    textAt(base, "reason") === "LastBackupFailed" ||
    textAt(conditionOf(object, "ContinuousArchiving"), "status") === "False";
  const time = textAt(base, "status") === "True" && textAt(base, "lastTransitionTime");
  const state = hasFailed ? "failed" : base === undefined ? "ok" : "continuous";
  return [{ row: owner, owner, kind: "database", state, ...(time && { time }) }];
}

function ofDatabases({ cluster, settings }: StatusContext): readonly Found[] {
  const clusters = cluster.in(databaseNamespace, "databases");
  if (clusters.length === 0) return [];
  return databasesOf(settings).flatMap(({ app, cluster: name }) =>
    ofDatabase(
      clusters.find((one) => nameOf(one) === name),
      app,
    ),
  );
}

function problemOf(
  { cluster }: StatusContext,
  { owner, kind, state, time }: Found,
): readonly Problem[] {
  if (state !== "failed" && state !== "overdue") return [];
  const what = kind === "snapshot" ? owner : `its ${kind}`;
  const since =
    time === undefined ? "" : `; the last good one ended ${ageText(cluster.secondsSince(time))}`;
  const cause =
    state === "failed"
      ? `the last backup of ${what} has failed`
      : `the backup of ${what} is overdue`;
  return [
    { kind: "backup", state: "degraded", cause: cause + since, next: `hybrid backup ${owner}` },
  ];
}

/** Adds the backups to the rows. One that has failed or is overdue is a problem. */
export function withBackups(context: StatusContext, report: Report): Report {
  const { cluster } = context;
  const all = [
    ...cluster.lists.cronJobs.flatMap((one) => ofCronJob(context, one)),
    ...ofDatabases(context),
  ];
  const byRow = groupBy(all, ({ row }) => row);
  const add = (service: ServiceStatus): ServiceStatus => {
    const own = byRow.get(service.name);
    if (own === undefined) return service;
    const problems = own.flatMap((one) => problemOf(context, one));
    return {
      ...service,
      state: problems.length > 0 ? worstOf([service.state, "degraded"]) : service.state,
      problems: [...service.problems, ...problems],
      backups: own.map(({ kind, state, time }) => ({
        kind,
        state,
        ...(time !== undefined && {
          time,
          ageSeconds: Math.max(0, Math.floor(cluster.secondsSince(time))),
        }),
      })),
    };
  };
  return {
    ...report,
    platform: report.platform.map(add),
    applications: report.applications.map(add),
  };
}
