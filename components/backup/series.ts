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
const snapshotFunctions = `
disks=
random_id() { cat /proc/sys/kernel/random/uuid; }
add_disk() { disks="$disks,${snapshotTags.disk}$1:$(echo "\${2:-$(random_id)}" | sha256sum | cut -c 1-16)"; }
file_system() {
  case $(stat -f -c %T "$1") in
    xfs) lsattr -dv "$1" | grep -oE '^[0-9]+' || random_id ;;
    nfs) ;;
    *) stat -f -c %i "$1" ;;
  esac
}
add_volume() {
  [ -n "$(find "$1" -mindepth 1 -maxdepth 1 ! -name lost+found | head -n 1)" ] || return 0
  add_disk "\${1##*/}" "$(stat -c %i "$1"; file_system "$1"; echo "\${TAGS:-}" | tr , '\\n' | awk '/^uid=/'; printf %s "\${2:-}")"
}
record_failure() {
  echo | restic backup ${retryLock} --quiet --stdin --stdin-filename "$saved_path" --host ${failedRun} --tag "$run,${failedRun}" --time '2000-01-01 00:00:00'
}
take_snapshot() {
  run=${snapshotTags.run}$(random_id) code=0
  restic backup ${retryLock} --tag "$run$disks" "$@" || code=$?
  for saved_path; do :; done
  [ $code != 3 ] || record_failure
  return $code
}
`;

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
