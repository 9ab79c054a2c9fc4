import { listScript } from "../../../platform/apps/components/backupScripts";
import { copyDirectory, snapshotHosts } from "../../../platform/backups/components/snapshotScripts";
import { failedRun, snapshotTags } from "../../../platform/backups/components/series";
import { FixableError } from "../../../base/fixableError";
import {
  type Json,
  type JsonObject,
  numberAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../base/json";
import { withOldBackups } from "../../../migrations/platform/oldRepositories";
import type { Application } from "../../stack/cluster/application";
import { runStep } from "../../stack/cluster/job";
import type { JobOptions } from "../../stack/cluster/jobStep";
import type { Backup } from "../data/holder";
import { migrationJobs } from "../server/migrationJobs";
import { textsAt } from "../../base/textsAt";

export const bucketFix =
  "check the bucket's setting, hybrid:backupAccessKeyId and hybrid:backupSecretKey. 'hybrid doctor' reports a failing bucket and damaged backups. The lock of an interrupted run expires after 30 minutes";

export const tagsOf = (snapshot: JsonObject): readonly string[] => textsAt(snapshot, "tags");

/** The path of its series. The snapshot of a claim can also have that of the copies. */
export const pathOf = (snapshot: JsonObject): string =>
  textsAt(snapshot, "paths").find((path) => path !== copyDirectory) ?? "";

/** Runs a script that prints snapshots of restic as JSON. */
export async function readSnapshots(
  app: Application,
  step: Pick<JobOptions, "template" | "script" | "claims" | "variables">,
): Promise<readonly JsonObject[]> {
  const [json = "[]"] = await runStep(app, {
    ...step,
    title: "listing the backups",
    fix: bucketFix,
    results: /^\[[{\]]/,
    givesUp: true,
  });
  return withFailedRuns(objectsAt(JSON.parse(json) as Json));
}

/** Turns the record of a failed run into a tag of its snapshot. */
export function withFailedRuns(all: readonly JsonObject[]): readonly JsonObject[] {
  const isRecord = (snapshot: JsonObject): boolean => textAt(snapshot, "hostname") === failedRun;
  const failed = new Set(all.filter(isRecord).flatMap(tagsOf));
  const hasFailed = (tag: string): boolean => tag.startsWith(snapshotTags.run) && failed.has(tag);
  return all
    .filter((snapshot) => !isRecord(snapshot))
    .map((snapshot) =>
      tagsOf(snapshot).some(hasFailed)
        ? { ...snapshot, tags: [...tagsOf(snapshot), failedRun] }
        : snapshot,
    );
}

/** Runs a script that takes a snapshot. @returns the id of the snapshot */
export async function saveSnapshot(
  app: Application,
  step: Omit<JobOptions, "results">,
): Promise<string> {
  const [saved = ""] = await runStep(app, { ...step, results: /^snapshot \w+ saved/ });
  const id = saved.split(" ")[1];
  if (id !== undefined) return id;
  throw new FixableError(`${app.name}: restic has reported no snapshot`, "run the command again");
}

/** @param undoHost the host name under which a restore saves the current data */
export const backupOfSnapshot = (snapshot: JsonObject, undoHost: string): Backup => ({
  id: textAt(snapshot, "id"),
  originalId: textAt(snapshot, "original"),
  time: new Date(textAt(snapshot, "time")).toISOString(),
  sizeBytes: numberAt(snapshot, "summary", "total_bytes_processed"),
  ...(valueAt(snapshot, "summary", "total_files_processed") !== undefined && {
    fileCount: numberAt(snapshot, "summary", "total_files_processed"),
  }),
  isBeforeRestore: textAt(snapshot, "hostname") === undoHost,
  isIncomplete: tagsOf(snapshot).some((tag) => tag === "repaired" || tag === failedRun),
});

/** The snapshots of an application, oldest first. */
export async function listSnapshots(app: Application): Promise<readonly Backup[]> {
  const backupOf = (snapshot: JsonObject): Backup =>
    backupOfSnapshot(snapshot, snapshotHosts.beforeRestore);
  const listOwn = async (): Promise<readonly Backup[]> => {
    const step = { template: await app.cronJob("restore"), script: listScript, claims: [] };
    return (await readSnapshots(app, step)).map(backupOf);
  };
  const all = await withOldBackups(migrationJobs(app), listOwn, backupOf);
  return all.toSorted((a, b) => a.time.localeCompare(b.time));
}
