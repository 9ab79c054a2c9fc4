import {
  listSeriesScript,
  type SeriesKind,
  undoHost,
} from "../../../platform/backups/components/series";
import type { JsonObject } from "../../../base/json";
import type { Application } from "../../stack/cluster/application";
import type { JobOptions } from "../../stack/cluster/jobStep";
import {
  backupOfSnapshot,
  pathOf,
  readSnapshots,
  saveSnapshot,
  tagsOf,
} from "../volumes/snapshots";
import type { Backup } from "./holder";

/* The snapshots of one claim, database or bucket, in a repository that it shares with others. */

export interface TaggedBackup extends Backup {
  readonly tags: readonly string[];
  readonly path: string;
}

function backupOf(snapshot: JsonObject, kind: SeriesKind): TaggedBackup {
  return {
    ...backupOfSnapshot(snapshot, undoHost(kind)),
    path: pathOf(snapshot),
    tags: tagsOf(snapshot),
  };
}

/** Oldest first. @param path empty for all of the kind */
export async function listSeries(
  app: Application,
  target: Pick<JobOptions, "template" | "claims">,
  kind: SeriesKind,
  path: string,
): Promise<readonly TaggedBackup[]> {
  const snapshots = await readSnapshots(app, {
    ...target,
    script: listSeriesScript(kind),
    variables: { SERIES_PATH: path },
  });
  return snapshots
    .map((snapshot) => backupOf(snapshot, kind))
    .toSorted((a, b) => a.time.localeCompare(b.time));
}

/** Runs a script that takes a snapshot, for the undo of a restore. @returns the id of the snapshot */
export function saveForUndo(
  app: Application,
  kind: SeriesKind,
  step: Omit<JobOptions, "results">,
): Promise<string> {
  const variables = { ...step.variables, SERIES: undoHost(kind) };
  return saveSnapshot(app, { ...step, variables });
}

/** The fix for a backup that cannot be read. */
export const anotherBackup = (owner: string): string =>
  `choose another --at from 'hybrid backups ${owner}'`;
