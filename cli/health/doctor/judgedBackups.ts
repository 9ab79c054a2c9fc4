import { retentionJob } from "../../../platform/features/postgres/databases";
import { printable } from "../../base/terminal/printable";
import {
  type BackupObjects,
  type BackupVerdict,
  isFault,
  judgeBackups,
  judgedLists,
} from "../backupJudge";
import { type CheckContext, type Finding, ok, problem } from "../checks/check";
import type { ClusterReader } from "../pods/podReport";
import { runningBackups } from "../runningBackups";
import { listPaths, readSnapshot, type Snapshot } from "../status/snapshot";

export interface JudgedBackups {
  readonly cluster: Snapshot;
  readonly verdicts: readonly BackupVerdict[];
}

/** The snapshot of `status`, in which the lists that no verdict needs are empty. Each deployment waits for it. */
export function readBackupObjects(api: ClusterReader): Promise<Snapshot> {
  const paths: readonly string[] = judgedLists.map((name) => listPaths[name]);
  return readSnapshot({
    ask: (call) => (paths.includes(call.path) ? api.ask(call) : Promise.resolve({ items: [] })),
    askText: (call) => api.askText(call),
    serverTime: async () => api.serverTime?.(),
  });
}

async function judge({ administrator, settings }: CheckContext): Promise<JudgedBackups> {
  const api = (await administrator()).cluster.impatient;
  const cluster = await readBackupObjects(api);
  // No Job can start or record its end.
  if (cluster.clocks.frozenSeconds !== undefined)
    throw new Error("etcd refuses every write, so the states in the cluster are old");
  const running = await runningBackups(api, cluster.lists);
  return { cluster, verdicts: judgeBackups(cluster, settings, running) };
}

const looks = new WeakMap<CheckContext, Promise<JudgedBackups>>();

/** The verdicts on a deployed cluster. The checks of one run share one look. */
export function judgedBackups(context: CheckContext): Promise<JudgedBackups> {
  const look = looks.get(context) ?? judge(context);
  looks.set(context, look);
  return look;
}

/** Whether the check `copies` reports a verdict. `app-backups` reports the others. */
export const isOfFiles = ({ kind, database }: BackupVerdict): boolean =>
  kind === "snapshot" || kind === retentionJob || database !== undefined;

export const hoursOld = (cluster: BackupObjects, time: string): string =>
  `${(Math.max(0, cluster.secondsSince(time)) / 3_600).toFixed(1)} hours old`;

function seenOf(cluster: BackupObjects, verdict: BackupVerdict): string {
  const { state, time, progress, error, isArchiveFailing, unfinishedSince } = verdict;
  if (progress) return "a backup is running. 'hybrid status' shows its progress";
  if (isArchiveFailing) return "the last upload of WAL failed";
  if (state === "failed") return `the last backup failed${error ? `: ${printable(error)}` : ""}`;
  if (unfinishedSince !== undefined)
    return `a base backup began at ${unfinishedSince}, and none has ended since`;
  return time === undefined ? "no backup yet" : `the newest backup is ${hoursOld(cluster, time)}`;
}

export function findingOf(
  cluster: BackupObjects,
  verdict: BackupVerdict,
  subject: string,
  fix: string,
): Finding {
  const seen = seenOf(cluster, verdict);
  return isFault(verdict) ? problem(subject, seen, fix) : ok(subject, seen);
}
