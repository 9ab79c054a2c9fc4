import { listSeriesScript, type SeriesKind, undoHost } from "../../../components/backup/series";
import {
  isList,
  type Json,
  numberAt,
  objectsAt,
  templateText,
  textAt,
  valueAt,
} from "../../../config/json";
import type { Application } from "../../stack/cluster/application";
import { runStep, type JobStep } from "../../stack/cluster/job";
import { bucketFix } from "../volumes/snapshots";
import type { Backup } from "./holder";

/* The snapshots of one claim, database or bucket, in a repository that it shares with others. */

export interface TaggedBackup extends Backup {
  readonly tags: readonly string[];
  readonly path: string;
}

function backupOf(snapshot: Json, kind: SeriesKind): TaggedBackup {
  const written = valueAt(snapshot, "tags");
  const tags = isList(written) ? written.filter((tag) => typeof tag === "string") : [];
  return {
    id: textAt(snapshot, "id"),
    originalId: textAt(snapshot, "original"),
    time: new Date(textAt(snapshot, "time")).toISOString(),
    sizeBytes: numberAt(snapshot, "summary", "total_bytes_processed"),
    isBeforeRestore: textAt(snapshot, "hostname") === undoHost(kind),
    isIncomplete: tags.includes("repaired"),
    path: templateText([valueAt(snapshot, "paths")].flat()[0]),
    tags,
  };
}

/** Oldest first. @param path empty for all of the kind */
export async function listSeries(
  app: Application,
  target: Pick<JobStep, "template" | "claims">,
  kind: SeriesKind,
  path: string,
): Promise<readonly TaggedBackup[]> {
  const [json = "[]"] = await runStep(app, {
    ...target,
    title: "listing the backups",
    fix: bucketFix,
    script: listSeriesScript(kind),
    variables: { SERIES_PATH: path },
    results: /^\[[{\]]/,
    givesUp: true,
  });
  return objectsAt(JSON.parse(json) as Json)
    .map((snapshot) => backupOf(snapshot, kind))
    .toSorted((a, b) => a.time.localeCompare(b.time));
}

/** Runs a script that takes a snapshot, for the undo of a restore. @returns the id of the snapshot */
export async function saveForUndo(
  app: Application,
  kind: SeriesKind,
  step: Omit<JobStep, "results">,
): Promise<string> {
  const variables = { ...step.variables, SERIES: undoHost(kind) };
  const [saved = ""] = await runStep(app, { ...step, variables, results: /^snapshot \w+ saved/ });
  const id = saved.split(" ")[1];
  if (id !== undefined) return id;
  throw new Error(`${app.name}: restic has reported no snapshot. Fix: run the command again`);
}
