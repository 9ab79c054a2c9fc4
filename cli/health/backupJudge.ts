import type { CronJob, Job } from "../../base/kubernetes/kinds/builtIn";
import type { PostgresCluster } from "../../base/kubernetes/kinds/cloudNativePg";
import { ownerLabel } from "../../platform/backups/model/buckets";
import { reportsConfigMap, reportsOf } from "../../platform/backups/model/reports";
import { maintenanceName } from "../../platform/backups/model/server";
import { backupNamespace, claimsJobName } from "../../config/model/backups/volumeServers";
import type { Settings } from "../../config/sections/settings";
import {
  databasesOf,
  namespace as databaseNamespace,
  retentionJob,
} from "../../platform/features/postgres/databases";
import { maximumAgeHours } from "../backups/age";
import { backupJobs, platformJobs } from "../backups/jobs";
import { lastEndOf, type MaintenanceRun, maintenanceRunIn } from "../backups/server/maintenance";
import { isVolumeBackup } from "../stack/cluster/cronJob";
import {
  conditionOf,
  createdAt,
  findNamed,
  hasCondition,
  labelOf,
  nameOf,
  namespaceOf,
  qualifiedName,
} from "../stack/cluster/objects";
import { claimKey, type RunningBackup } from "./runningBackups";
import { daySeconds } from "./status/context";
import type { BackupStatus } from "./status/report";
import type { Snapshot } from "./status/snapshot";
import { servingPods, workloadsIn } from "./status/workloads";

/* Judges the backups by the objects of the cluster. It reads no bucket. `status` and `doctor` only word its verdicts. */

export type BackupObjects = Pick<Snapshot, "lists" | "in" | "time" | "secondsSince" | "isOfTenant">;

/** The lists of a snapshot on which the verdicts depend. The first three give the clocks. */
export const judgedLists = [
  "nodes",
  "heartbeats",
  "systemLeases",
  "namespaces",
  "pods",
  "statefulSets",
  "cronJobs",
  "jobs",
  "backupReports",
  "databases",
] as const;

/** The kind of the CronJobs that back up the claims of many namespaces. */
export const claimsKind = "claims";

export interface BackupVerdict extends Omit<BackupStatus, "ageSeconds"> {
  /** Its name for `hybrid backup`: a namespace, or a part of the platform. */
  readonly owner: string;
  /** `<namespace>/<name>` of its CronJob or its PostgreSQL cluster, or `claimKey`. */
  readonly key: string;
  /** Absent for PostgreSQL, and for a claim. */
  readonly cronJob?: CronJob;
  /** Why the backup of a claim has failed. A tenant can influence this text. */
  readonly error?: string;
  /** A backup now would fail, or save incomplete data. */
  readonly needsRepair?: boolean;
  /** Only of the maintenance. */
  readonly lastRun?: MaintenanceRun;
  /** Only of PostgreSQL: the name of its cluster. */
  readonly database?: string;
  /** Only of PostgreSQL. */
  readonly isArchiveFailing?: boolean;
  /** Only of PostgreSQL: a base backup runs, and none has ended since this time. */
  readonly unfinishedSince?: string;
}

export const isFault = ({ state }: BackupVerdict): boolean =>
  state === "failed" || state === "overdue";

/** The owners of the platform's CronJobs, by `<namespace>/<name>`. */
const platformOwners: ReadonlyMap<string, string> = new Map(
  Object.entries(platformJobs).map(([owner, { namespace, name }]) => [
    `${namespace}/${name}`,
    owner,
  ]),
);

/** The kinds of the CronJobs that serve the backups of many owners, by `<namespace>/<name>`. */
const sharedJobs: ReadonlyMap<string, string> = new Map([
  [`${backupNamespace}/${maintenanceName}`, maintenanceName],
  [`${databaseNamespace}/${retentionJob}`, retentionJob],
  [`${backupNamespace}/${claimsJobName("home")}`, claimsKind],
  [`${backupNamespace}/${claimsJobName("vps")}`, claimsKind],
]);

export const isOfSharedJob = ({ key }: BackupVerdict): boolean => sharedJobs.has(key);

/** By schedule. Many backups share one, and its parser is slow. */
const limitHours = new Map<string, number>();

/** Whether a schedule has missed two runs since this time. True for a schedule that never runs. */
function isOverdue(cluster: BackupObjects, cron: string, since: string): boolean {
  const hours = limitHours.get(cron) ?? maximumAgeHours(cron, new Date(cluster.time)) ?? 0;
  limitHours.set(cron, hours);
  return cluster.secondsSince(since) > hours * 3_600;
}

function stateOf(hasFailed: boolean, isOld: boolean): BackupVerdict["state"] {
  if (hasFailed) return "failed";
  return isOld ? "overdue" : "ok";
}

/** What a CronJob backs up. */
function subjectOf(
  cluster: BackupObjects,
  cronJob: CronJob,
): Pick<BackupVerdict, "owner" | "kind"> | undefined {
  const namespace = namespaceOf(cronJob);
  const part = platformOwners.get(qualifiedName(cronJob));
  if (part !== undefined) return { owner: part, kind: "snapshot" };
  if (isVolumeBackup(cronJob)) return { owner: namespace, kind: "volumes" };
  const sharedKind = sharedJobs.get(qualifiedName(cronJob));
  if (sharedKind !== undefined) return { owner: namespace, kind: sharedKind };
  const owner = labelOf(cronJob, ownerLabel);
  if (owner === "" || cluster.isOfTenant(namespace)) return undefined;
  return { owner, kind: labelOf(cronJob, "hybrid.cluster/backup-kind") };
}

const lastEnd = (jobs: readonly Job[], cronJob: CronJob, type: string): string =>
  lastEndOf(
    jobs.filter((job) => hasCondition(job, type)),
    nameOf(cronJob),
  )?.time ?? "";

/** A failed run can also have written a backup, so only the end of its Job counts. */
export function judgeCronJob(cluster: BackupObjects, cronJob: CronJob): readonly BackupVerdict[] {
  const subject = subjectOf(cluster, cronJob);
  if (subject === undefined) return [];
  const namespace = namespaceOf(cronJob);
  const jobs = cluster.in(namespace, "jobs");
  const lastRun =
    subject.kind === maintenanceName
      ? maintenanceRunIn(jobs, cluster.in(namespace, "pods"))
      : undefined;
  // The Job that has found damage stays failed after the repair.
  const isIntact = lastRun?.isComplete === true && lastRun.faults.length === 0;
  const successes = [
    cronJob.status?.lastSuccessfulTime ?? "",
    lastEnd(jobs, cronJob, "Complete"),
    isIntact ? lastRun.time : "",
  ];
  const time = successes.toSorted().at(-1) ?? "";
  const state = stateOf(
    lastEnd(jobs, cronJob, "Failed") > time,
    isOverdue(cluster, cronJob.spec?.schedule ?? "", time || createdAt(cronJob)),
  );
  const key = qualifiedName(cronJob);
  return [{ ...subject, key, cronJob, state, ...(time && { time }), ...(lastRun && { lastRun }) }];
}

/** The CronJobs of the claims report the result for each claim. */
function judgeClaims(cluster: BackupObjects, settings: Settings): readonly BackupVerdict[] {
  const { cron } = settings.appBackups ?? {};
  if (cron === undefined || settings.backup === undefined) return [];
  return reportsOf(findNamed(cluster.lists.backupReports, reportsConfigMap))
    .filter(({ isGone }) => !isGone)
    .map(({ owner, kind, name, lastSuccess: time, error }) => {
      const isOld = time !== undefined && isOverdue(cluster, cron, time);
      const claim = { owner, kind, name };
      const state = stateOf(error !== undefined, isOld);
      return {
        ...claim,
        key: claimKey(claim),
        state,
        ...(time && { time }),
        ...(error && { error }),
      };
    });
}

/** One claim that fails makes its whole Job fail. That Job stays failed after `hybrid backup` has saved the claim. */
function isExplainedByClaims(
  cluster: BackupObjects,
  { cronJob = {}, state }: BackupVerdict,
  claims: readonly BackupVerdict[],
): boolean {
  if (claims.some((claim) => isFault(claim) || claim.progress)) return true;
  const failure = lastEnd(cluster.in(backupNamespace, "jobs"), cronJob, "Failed");
  return (
    state === "failed" && claims.some(({ time = "" }) => Date.parse(time) > Date.parse(failure))
  );
}

/** WAL without a base backup restores nothing. The condition is also false while a base backup runs. */
function judgeBaseBackup(
  cluster: BackupObjects,
  object: PostgresCluster,
  cron: string | undefined,
): Pick<BackupVerdict, "state" | "time" | "unfinishedSince"> {
  const condition = conditionOf(object, "LastBackupSucceeded");
  const clusterAge = cluster.secondsSince(createdAt(object));
  if (condition === undefined) return { state: stateOf(false, clusterAge > daySeconds) };
  if (condition.reason === "LastBackupFailed") return { state: "failed" };
  const time = condition.lastTransitionTime ?? "";
  if (condition.status === "True") {
    const isOld = cron !== undefined && isOverdue(cluster, cron, time);
    return { state: isOld ? "overdue" : "continuous", time };
  }
  if (cluster.secondsSince(time) > daySeconds) return { state: "overdue", unfinishedSince: time };
  // The condition does not say if an earlier base backup exists. A new cluster is taken to have none.
  return { state: clusterAge > daySeconds ? "running" : "ok", unfinishedSince: time };
}

/** One verdict for each application with a database. */
function judgeDatabases(cluster: BackupObjects, settings: Settings): readonly BackupVerdict[] {
  const objects = cluster.in(databaseNamespace, "databases");
  if (objects.length === 0) return [];
  const jobs = backupJobs(settings).filter(({ schedule }) => schedule?.kind === "ScheduledBackup");
  return databasesOf(settings).flatMap(({ app: owner, cluster: database }) => {
    const object = findNamed(objects, database);
    const archivesWal = object?.spec?.plugins?.some(({ isWALArchiver }) => isWALArchiver);
    if (object === undefined || !archivesWal) return [];
    const cron = jobs.find(({ schedule }) => schedule?.name === database)?.settings.cron;
    const base = judgeBaseBackup(cluster, object, cron);
    const isArchiveFailing = hasCondition(object, "ContinuousArchiving", "False");
    const state = isArchiveFailing ? "failed" : base.state;
    const key = qualifiedName(object);
    return [{ ...base, owner, kind: "database", key, database, isArchiveFailing, state }];
  });
}

/** A backup that is under way is neither failed nor overdue. */
function withProgress(verdict: BackupVerdict, running: readonly RunningBackup[]): BackupVerdict {
  const progress = running.find(({ key }) => key === verdict.key)?.progress;
  if (progress === undefined) return verdict;
  return { ...verdict, progress, state: verdict.state === "ok" ? "ok" : "running" };
}

/** Vault and Galera cannot be saved without a pod that serves. A restore or a copy of volumes suspends their CronJob. */
function needsRepair(cluster: Snapshot, { owner, kind, cronJob = {} }: BackupVerdict): boolean {
  if (kind === "volumes") return cronJob.spec?.suspend === true;
  if (kind !== "snapshot" || !["vault", "dns"].includes(owner)) return false;
  return workloadsIn(cluster, namespaceOf(cronJob))
    .filter((workload) => workload.kind === "StatefulSet")
    .some((servers) => servingPods(cluster, servers).length === 0);
}

export function judgeBackups(
  cluster: Snapshot,
  settings: Settings,
  running: readonly RunningBackup[],
): readonly BackupVerdict[] {
  const reported = judgeClaims(cluster, settings);
  // A claim has no report before the end of its first backup.
  const unreported = running.flatMap(({ key, claim }): readonly BackupVerdict[] =>
    claim && !reported.some((verdict) => verdict.key === key)
      ? [{ ...claim, key, state: "ok" }]
      : [],
  );
  const claims = [...reported, ...unreported].map((verdict) => withProgress(verdict, running));
  const cronJobs = cluster.lists.cronJobs
    .flatMap((cronJob) => judgeCronJob(cluster, cronJob))
    .map((verdict) => withProgress(verdict, running))
    .map((verdict) => ({ ...verdict, needsRepair: needsRepair(cluster, verdict) }))
    .filter(
      (verdict) => verdict.kind !== claimsKind || !isExplainedByClaims(cluster, verdict, claims),
    );
  return [...cronJobs, ...judgeDatabases(cluster, settings), ...claims];
}
