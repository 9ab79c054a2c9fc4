import { scriptFile } from "../../../base/kubernetes/scriptFile";
import { listSnapshotsScript, openRepository, retryLock } from "./client";

/** Data of which each item has snapshots of its own, with its own path. The kind is the `host` of these snapshots. */
export type SeriesKind = "claim" | "database" | "bucket";

/** The `host` of the snapshot that undoes a restore. */
export const undoHost = (kind: SeriesKind): string => `before-restore-${kind}`;

/** The starts of the tags that the retention reads. They have no `=`, so the undo of a restore does not copy them. */
export const snapshotTags = { run: "run:", disk: "disk:" } as const;

/** The tag of a run that has not saved everything, and the `host` of a snapshot that only records this. */
export const failedRun = "failed";

/**
 * Defines `take_snapshot <options of restic>`. Before it, `add_disk <name> <identity>` names each disk of the snapshot.
 * A disk without an identity gets a new one, so its snapshots never expire.
 *
 * `add_volume <mount point> [<further identity>]` names a volume, unless it is empty. Its identity is its inode, the id of its file
 * system, and the UID of its claim, if `$TAGS` has one. The id of ext4 derives from its UUID. XFS and NFS have no
 * lasting id, but XFS gives each inode a random generation.
 *
 * restic saves a snapshot even if it cannot read some files, and a client cannot change it afterwards. So
 * `record_failure` adds an empty snapshot of the same path, the last option. Its time keeps it from being `latest`.
 */
const snapshotFunctions = `\n${scriptFile(__dirname, "snapshotFunctions.sh", {
  DISK_TAG: snapshotTags.disk,
  RETRY_LOCK: retryLock,
  FAILED_RUN: failedRun,
  RUN_TAG: snapshotTags.run,
})}`;

/** Takes a snapshot with the host `$SERIES`, and the tags `$TAGS`. */
export const takeSeriesSnapshot = `take_snapshot --host "$SERIES" \${TAGS:+--tag "$TAGS"}`;

/** The start of each script that takes a snapshot. */
export const openSeries = `set -eu${openRepository}${snapshotFunctions}`;

/** Copies a program of one image for the containers of another. Those of restic and rclone are linked statically. */
export const copyProgram = (program: string): readonly string[] => [
  "/bin/sh",
  "-c",
  `mkdir -p /tmp/bin && cp "$(command -v ${program})" /tmp/bin`,
];

export const useCopiedPrograms = 'export PATH="$PATH:/tmp/bin"';

/** Prints the snapshots of the path `$SERIES_PATH` as JSON, but not before the first backup. */
export const listSeriesScript = (kind: SeriesKind): string =>
  listSnapshotsScript(
    `--host ${kind} --host ${undoHost(kind)} --host ${failedRun} \${SERIES_PATH:+--path "$SERIES_PATH"}`,
  );
