import { maintenanceName } from "../../../platform/backups/model/server";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import { retentionJob } from "../../../platform/features/postgres/databases";
import { ageText } from "../../base/terminal/amounts";
import { nameOf } from "../../stack/cluster/objects";
import {
  type BackupVerdict,
  claimsKind,
  isFault,
  isOfSharedJob,
  judgeBackups,
} from "../backupJudge";
import { archiverLog, backUpNow, retentionLog, runAgain } from "../backupSteps";
import type { RunningBackup } from "../runningBackups";
import type { StatusContext } from "./context";
import { platformParts } from "./platformParts";
import { type Problem, type Report, type ServiceStatus, worstOf } from "./report";

function faultOf(
  { cluster }: StatusContext,
  verdict: BackupVerdict,
): Pick<Problem, "cause" | "next"> {
  const { owner, kind, name, state, time, cronJob = {}, database = "", unfinishedSince } = verdict;
  const fault = state === "failed" ? "has failed" : "is overdue";
  if (kind === maintenanceName) {
    const cause = `the check of the backups ${fault}${state === "failed" ? ", or has found damage" : ""}`;
    return { cause, next: "hybrid doctor --only app-backups" };
  }
  if (kind === retentionJob) {
    const cause = `the deletion of expired backups ${fault}, so the bucket grows`;
    return { cause, next: retentionLog };
  }
  if (kind === claimsKind) {
    const cause = `the job ${nameOf(cronJob)}, which backs up claims, ${fault}`;
    return { cause, next: runAgain(cronJob, cluster.time) };
  }
  const what = kind === "snapshot" ? owner : `the ${[kind, name].join(" ").trim()} of ${owner}`;
  const ago = (timestamp: string): string => ageText(cluster.secondsSince(timestamp));
  if (state === "overdue" && unfinishedSince !== undefined) {
    const cause = `a base backup of ${what} began ${ago(unfinishedSince)}, and none has ended since`;
    return { cause, next: archiverLog(database) };
  }
  const since = time === undefined ? "" : `; the last good one ended ${ago(time)}`;
  const cause = `the ${state === "failed" ? "last " : ""}backup of ${what} ${fault}${since}`;
  return { cause, next: backUpNow(verdict) };
}

/** Data without pods has no row, so that of the backup server gets its problem. */
function byRow(
  { cluster, settings }: StatusContext,
  report: Report,
  all: readonly BackupVerdict[],
): ReadonlyMap<string, readonly BackupVerdict[]> {
  const rows = new Set([...report.platform, ...report.applications].map(({ name }) => name));
  const parts = all.every(({ owner }) => rows.has(owner)) ? [] : platformParts(settings);
  return Map.groupBy(all, (verdict) => {
    const { owner, progress } = verdict;
    if (rows.has(owner) || cluster.isOfTenant(owner)) return owner;
    if (owner === "etcd") return "kubernetes";
    if (owner === "objects") return backupNamespace;
    const part = parts.find(({ namespaces }) => namespaces.includes(owner));
    return part?.name ?? (progress || isFault(verdict) ? backupNamespace : owner);
  });
}

/** The rows that the faults need, and the report lacks. */
function missingRows(
  { cluster }: StatusContext,
  report: Report,
  found: ReadonlyMap<string, readonly BackupVerdict[]>,
): readonly ServiceStatus[] {
  const rows = [...report.platform, ...report.applications].map(({ name }) => name);
  const counts = { version: "", urls: [], readyPods: 0, wantedPods: 0 };
  return [...found]
    .filter(([name, verdicts]) => !rows.includes(name) && verdicts.some(isFault))
    .map(([name]) => {
      const source = cluster.isOfTenant(name) ? "tenant" : "stack";
      return { name, source, state: "ready", problems: [], ...counts };
    });
}

/** Adds the backups to the rows. One that has failed or is overdue is a problem, unless the next one is under way. */
export function withBackups(
  context: StatusContext,
  report: Report,
  running: readonly RunningBackup[],
): Report {
  const { cluster } = context;
  // A job that serves other backups is no backup of its own row.
  const verdicts = judgeBackups(cluster, context.settings, running).filter(
    (verdict) => !isOfSharedJob(verdict) || isFault(verdict),
  );
  const found = byRow(context, report, verdicts);
  const add = (service: ServiceStatus): ServiceStatus => {
    const own = found.get(service.name);
    if (own === undefined) return service;
    const problems = own.filter(isFault).map((verdict): Problem => ({
      kind: "backup",
      state: "degraded",
      ...faultOf(context, verdict),
    }));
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
  const missing = Map.groupBy(missingRows(context, report, found), ({ source }) => source);
  return {
    ...report,
    platform: [...report.platform, ...(missing.get("stack") ?? [])].map(add),
    applications: [...report.applications, ...(missing.get("tenant") ?? [])].map(add),
  };
}
