import { ownerLabel } from "../../../config/model/backups/buckets";
import { reportsConfigMap, reportsOf } from "../../../config/model/backups/reports";
import { backupNamespace, maintenanceName } from "../../../config/model/backups/server";
import { type Json, type JsonObject, objectsAt, textAt } from "../../../config/base/json";
import {
  databasesOf,
  namespace as databaseNamespace,
  retentionJob,
} from "../../../features/postgres/databases";
import { maximumAgeHours } from "../../backups/age";
import { platformJobs } from "../../backups/jobs";
import { groupBy } from "../../base/groupBy";
import { ageText } from "../../base/terminal/amounts";
import { isVolumeBackup } from "../../stack/cluster/cronJob";
import {
  conditionOf,
  controllerOf,
  createdAt,
  findNamed,
  hasCondition,
  labelOf,
  nameOf,
  namespaceOf,
  qualifiedName,
} from "../../stack/cluster/objects";
import { claimKey, type RunningBackup } from "../runningBackups";
import { daySeconds, type StatusContext } from "./context";
import { platformParts } from "./platformParts";
import {
  type BackupStatus,
  type Problem,
  type Report,
  type ServiceStatus,
  worstOf,
} from "./report";

/* The last backups, as the objects of the snapshot record them. It reads no bucket. */

interface Found extends Omit<BackupStatus, "ageSeconds"> {
  /** Its name for `hybrid backup`: a namespace, or a part of the platform. */
  readonly owner: string;
  /** That of its `RunningBackup`. */
  readonly key?: string;
}

/** The owners of the platform's CronJobs, by `<namespace>/<name>`. */
const platformOwners: ReadonlyMap<string, string> = new Map(
  Object.entries(platformJobs).map(([owner, { namespace, name }]) => [
    `${namespace}/${name}`,
    owner,
  ]),
);

const latest = (times: readonly string[]): string => times.toSorted().at(-1) ?? "";

const limits = new Map<string, number>();

function limitSeconds(cron: string, now: number): number {
  const limit = limits.get(cron) ?? (maximumAgeHours(cron, new Date(now)) ?? Infinity) * 3_600;
  limits.set(cron, limit);
  return limit;
}

/** What a CronJob backs up. */
function subjectOf(
  { cluster }: StatusContext,
  cronJob: Json,
): Pick<Found, "owner" | "kind"> | undefined {
  const namespace = namespaceOf(cronJob);
  const part = platformOwners.get(qualifiedName(cronJob));
  if (part !== undefined) return { owner: part, kind: "snapshot" };
  if (isVolumeBackup(cronJob)) return { owner: namespace, kind: "volumes" };
  if (qualifiedName(cronJob) === `${backupNamespace}/${maintenanceName}`)
    return { owner: namespace, kind: maintenanceName };
  if (qualifiedName(cronJob) === `${databaseNamespace}/${retentionJob}`)
    return { owner: namespace, kind: retentionJob };
  const owner = labelOf(cronJob, ownerLabel);
  if (owner === "" || cluster.isOfTenant(namespace)) return undefined;
  return { owner, kind: labelOf(cronJob, "hybrid.cluster/backup-kind") };
}

function ofCronJob(context: StatusContext, cronJob: JsonObject): readonly Found[] {
  const { cluster } = context;
  const [namespace, name] = [namespaceOf(cronJob), nameOf(cronJob)];
  const subject = subjectOf(context, cronJob);
  if (subject === undefined) return [];
  const jobs = cluster
    .in(namespace, "jobs")
    .filter((job) => textAt(controllerOf(job), "name") === name);
  const ends = (type: string): readonly string[] =>
    jobs.map((job) => textAt(conditionOf(job, type), "lastTransitionTime"));
  const time = latest([textAt(cronJob, "status", "lastSuccessfulTime"), ...ends("Complete")]);
  const age = cluster.secondsSince(time || createdAt(cronJob));
  const isOld = age > limitSeconds(textAt(cronJob, "spec", "schedule"), cluster.time);
  const state = latest(ends("Failed")) > time ? "failed" : isOld ? "overdue" : "ok";
  // A maintenance that succeeds is no backup.
  if ([maintenanceName, retentionJob].includes(subject.kind) && state === "ok") return [];
  return [{ ...subject, key: qualifiedName(cronJob), state, ...(time && { time }) }];
}

/** One CronJob backs up the claims of many namespaces, and reports the result for each. */
function ofReports({ cluster, settings }: StatusContext): readonly Found[] {
  const reports = reportsOf(findNamed(cluster.lists.backupReports, reportsConfigMap));
  const { cron } = settings.appBackups ?? {};
  if (cron === undefined || settings.backup === undefined) return [];
  return reports
    .filter(({ isGone }) => !isGone)
    .map(({ owner, kind, name, lastSuccess: time, error }) => {
      const isOld =
        time !== undefined && cluster.secondsSince(time) > limitSeconds(cron, cluster.time);
      const state = error === undefined ? (isOld ? "overdue" : "ok") : "failed";
      const claim = { owner, kind, name };
      return { ...claim, key: claimKey(claim), state, ...(time && { time }) };
    });
}

/** The condition is also false while a base backup runs. */
function ofDatabase(
  { cluster }: StatusContext,
  object: Json | undefined,
  owner: string,
): readonly Found[] {
  if (!objectsAt(object, "spec", "plugins").some(({ isWALArchiver }) => isWALArchiver)) return [];
  const base = conditionOf(object, "LastBackupSucceeded");
  const hasFailed =
    textAt(base, "reason") === "LastBackupFailed" ||
    hasCondition(object, "ContinuousArchiving", "False");
  const time = textAt(base, "status") === "True" && textAt(base, "lastTransitionTime");
  const first = cluster.secondsSince(createdAt(object ?? null)) > daySeconds ? "overdue" : "ok";
  const state = hasFailed ? "failed" : base === undefined ? first : "continuous";
  return [{ owner, kind: "database", state, ...(time && { time }) }];
}

function ofDatabases(context: StatusContext): readonly Found[] {
  const { cluster, settings } = context;
  const clusters = cluster.in(databaseNamespace, "databases");
  if (clusters.length === 0) return [];
  return databasesOf(settings).flatMap(({ app, cluster: name }) =>
    ofDatabase(context, findNamed(clusters, name), app),
  );
}

function problemOf({ cluster }: StatusContext, found: Found): readonly Problem[] {
  const { owner, kind, name, state, time } = found;
  if (state !== "failed" && state !== "overdue") return [];
  const problem = { kind: "backup", state: "degraded" } as const;
  if (kind === maintenanceName) {
    const cause = `the check of the backups ${state === "failed" ? "has failed, or has found damage" : "is overdue"}`;
    return [{ ...problem, cause, next: "hybrid doctor --only app-backups" }];
  }
  if (kind === retentionJob) {
    const cause = `the deletion of expired backups ${state === "failed" ? "has failed" : "is overdue"}, so the bucket grows`;
    return [
      {
        ...problem,
        cause,
        next: `kubectl -n ${owner} logs -l 'job-name,!cnpg.io/cluster' --tail=20`,
      },
    ];
  }
  const what = kind === "snapshot" ? owner : `the ${[kind, name].join(" ").trim()} of ${owner}`;
  const since =
    time === undefined ? "" : `; the last good one ended ${ageText(cluster.secondsSince(time))}`;
  const cause =
    state === "failed"
      ? `the last backup of ${what} has failed`
      : `the backup of ${what} is overdue`;
  return [{ ...problem, cause: cause + since, next: `hybrid backup ${owner}` }];
}

/** Data without pods has no row, so that of the backup server gets its problem. */
function byRow(
  { cluster, settings }: StatusContext,
  report: Report,
  all: readonly Found[],
): ReadonlyMap<string, readonly Found[]> {
  const rows = new Set([...report.platform, ...report.applications].map(({ name }) => name));
  const parts = all.every(({ owner }) => rows.has(owner)) ? [] : platformParts(settings);
  return groupBy(all, ({ owner, state, progress }) => {
    if (rows.has(owner) || cluster.isOfTenant(owner)) return owner;
    if (owner === "etcd") return "kubernetes";
    if (owner === "objects") return backupNamespace;
    const part = parts.find(({ namespaces }) => namespaces.includes(owner));
    return (
      part?.name ?? (progress || ["failed", "overdue"].includes(state) ? backupNamespace : owner)
    );
  });
}

/** A claim has no report before the end of its first backup. */
function withProgress(all: readonly Found[], running: readonly RunningBackup[]): readonly Found[] {
  const first = running.flatMap(({ key, claim }): readonly Found[] =>
    claim && !all.some((one) => one.key === key) ? [{ ...claim, key, state: "ok" }] : [],
  );
  return [...all, ...first].map((one) => {
    const { progress } = running.find(({ key }) => key === one.key) ?? {};
    return progress ? { ...one, progress, state: one.state === "ok" ? "ok" : "running" } : one;
  });
}

/** Adds the backups to the rows. One that has failed or is overdue is a problem, unless the next one is under way. */
export function withBackups(
  context: StatusContext,
  report: Report,
  running: readonly RunningBackup[],
): Report {
  const { cluster } = context;
  const all = [
    ...cluster.lists.cronJobs.flatMap((one) => ofCronJob(context, one)),
    ...ofDatabases(context),
    ...ofReports(context),
  ];
  const found = byRow(context, report, withProgress(all, running));
  const add = (service: ServiceStatus): ServiceStatus => {
    const own = found.get(service.name);
    if (own === undefined) return service;
    const problems = own.flatMap((one) => problemOf(context, one));
    return {
      ...service,
      state: problems.length > 0 ? worstOf([service.state, "degraded"]) : service.state,
      problems: [...service.problems, ...problems],
      backups: own.map(({ kind, name, state, time, progress }) => ({
        kind,
        ...(name !== undefined && { name }),
        state,
        ...(progress && { progress }),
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
