import type { BucketSettings } from "../../config/bucketSchema";

/* Scripts for the restic image, whose shell is BusyBox. Kubernetes would turn `$$` into `$`. */

/** Has a mount point for each claim. */
export const volumeDirectory = "/volumes";

/** The `host` of a snapshot tells why it was taken. */
export const snapshotHosts = { backup: "app", beforeRestore: "before-restore" } as const;

const takeSnapshot = (host: string): string =>
  // Only root may be able to read lost+found.
  `restic backup --host ${host} --exclude '${volumeDirectory}/*/lost+found' ${volumeDirectory}`;

/** Verifies the next of so many parts of the data. */
const verifyPart = (parts: number): string => `snapshots=$(restic snapshots)
last=$(echo "$snapshots" | sed -n 's/.*checked-\\([0-9]${parts > 9 ? "*" : ""}\\).*/\\1/p' | tail -n 1)
part=$((\${last:-0} % ${parts} + 1))
restic check --read-data-subset "$part/${parts}"
restic tag --quiet --host ${snapshotHosts.backup} --set "checked-$part" latest`;

/**
 * Takes a snapshot, verifies a part of the repository, and deletes old snapshots. A tag records the last intact
 * part, so a damaged part fails every run until it is repaired, and nothing is deleted meanwhile.
 */
export const backupScript = ({
  retentionDays,
  verifyRuns = 7,
}: Pick<BucketSettings, "retentionDays"> & {
  readonly verifyRuns?: number | undefined;
}): string => `
set -eu
restic cat config --no-lock >/dev/null || { [ $? = 10 ] && restic init; }
restic unlock
${takeSnapshot(snapshotHosts.backup)}
${verifyRuns === 0 ? "restic check" : verifyPart(verifyRuns)}
restic forget --quiet --group-by '' --keep-within ${retentionDays}d --prune
`;

/** Drops damaged data, and uploads again what the volumes still have. Other damaged files are removed from the snapshots. */
export const repairScript = `
set -eu
restic unlock
restic repair index
cd /tmp
restic check --read-data 2>&1 | tee check.log
packs=$(sed -n 's/^restic repair packs //p' check.log)
[ -z "$packs" ] || restic repair packs $packs
${takeSnapshot(snapshotHosts.backup)} --force
restic repair snapshots --forget
`;

/** Exit code 10 means that no backup has run yet. */
export const listScript = "restic snapshots --no-lock --json || [ $? = 10 ]";

/** Volume by volume: the mount points belong to root, so restic cannot restore their own metadata. */
const forEachVolume = (commands: string): string => `
set -eu
for volume in ${volumeDirectory}/*; do
  ${commands}
done
`;

const restore = `restic restore --no-lock "$SNAPSHOT:$volume" --target "$volume" --exclude /lost+found`;

/** Prints `differs <count> <claim>` and the first files that a restore would replace or delete. */
export const compareScript = forEachVolume(`${restore} --delete --dry-run --verbose=2 >/tmp/plan
  grep -E '^(updated|deleted) ' /tmp/plan >/tmp/differences || [ $? = 1 ]
  echo "differs $(wc -l </tmp/differences) \${volume##*/}"
  head -n 10 /tmp/differences`);

/** Reads the backup of each of CLAIMS, so that damage ends a restore before the application stops. */
export const verifyScript = `
set -eu
for claim in $CLAIMS; do
  echo "reading $claim"
  restic dump --no-lock "$SNAPSHOT:${volumeDirectory}/$claim" / >/dev/null
done
`;

/** Saves what a restore is about to replace. */
export const saveScript = `restic unlock && ${takeSnapshot(snapshotHosts.beforeRestore)}`;

/**
 * For a file of `files` within a volume, the runtime creates missing directories as root. No other user can delete
 * them, so those that are newer than the snapshot stay. Their names have no spaces.
 */
const keepMountPoints = `[ "$OVERWRITE" = never ] || [ "$(id -u)" = 0 ] ||
    for directory in $(find "$volume" -mindepth 1 -type d -user 0 ! -perm -020 -prune ! -name lost+found -print); do
      listed=$(restic ls --no-lock "$SNAPSHOT" "$directory")
      echo "$listed" | grep -qxF "$directory" || set -- "$@" --exclude "\${directory#"$volume"}"
    done`;

/** Keeps existing files. With OVERWRITE=always, makes the volumes identical to the snapshot. */
export const restoreScript = forEachVolume(`set -- --overwrite "$OVERWRITE"
  [ "$OVERWRITE" = never ] || set -- "$@" --delete
  ${keepMountPoints}
  [ "$SNAPSHOT" != latest ] || set -- "$@" --host ${snapshotHosts.backup}
  ${restore} "$@"`);
