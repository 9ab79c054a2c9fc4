import { listSnapshotsScript } from "../backup/client";
import {
  copyDirectory,
  journals,
  literal,
  snapshotHosts,
  volumeDirectory,
} from "./snapshotScripts";

/* Scripts that list, compare and restore an application's volumes, for the restic image, whose shell is BusyBox. */

export {
  backupScript,
  copyDirectory,
  repairScript,
  saveScript,
  snapshotHosts,
  volumeDirectory,
} from "./snapshotScripts";

/** Prints no JSON if no backup has run yet. The repository also has the other data of the namespace. */
export const listScript = listSnapshotsScript(
  `--host ${snapshotHosts.backup} --host ${snapshotHosts.beforeRestore}`,
);

/** Defines `copies_in <mount point>`, which prints the lines of the snapshot's index for one volume. */
const readIndex = `
set -eu
[ "$SNAPSHOT" != latest ] || export RESTIC_HOST=${snapshotHosts.backup}
restic ls --no-lock "$SNAPSHOT" ${copyDirectory} >/tmp/listed
: >/tmp/index
! grep -qxF ${copyDirectory}/index /tmp/listed ||
  restic dump --no-lock "$SNAPSHOT" ${copyDirectory}/index >/tmp/index
copies_in() { grep "^[^ ]* $1/" /tmp/index || [ $? = 1 ]; }
`;

/** Volume by volume: the mount points belong to root, so restic cannot restore their own metadata. */
const forEachVolume = (commands: string): string => `${readIndex}
${literal}
for volume in ${volumeDirectory}/*; do
  copies_in "$volume" >/tmp/copies
  ${commands}
done
`;

const restore = `restic restore --no-lock "$SNAPSHOT:$volume" --target "$volume" --exclude /lost+found`;

/** For a `line` of the index, and its `file`. */
const restoreCopy = `restic restore --no-lock "$SNAPSHOT:${copyDirectory}/\${line%% *}" --target "\${file%/*}" </dev/null`;

/** Prints `differs <count> <claim>` and the first files that a restore would replace or delete. */
export const compareScript = forEachVolume(`set --
  : >/tmp/differences
  while IFS= read -r line; do
    file=\${line#* }
    for suffix in '' ${journals}; do set -- "$@" --exclude "$(literal "\${file#"$volume"}$suffix")"; done
    [ -e "$file" ] || continue
    ${restoreCopy} --include "$(literal "/\${file##*/}")" --delete --dry-run --verbose=2 >/tmp/plan
    if [ -s "$file-wal" ] || grep -qE '^(updated|deleted) ' /tmp/plan; then
      printf 'updated %s with size unknown\\n' "\${file#"$volume"}" >>/tmp/differences
    fi
  done </tmp/copies
  ${restore} "$@" --delete --dry-run --verbose=2 >/tmp/plan
  grep -E '^(updated|deleted) ' /tmp/plan >>/tmp/differences || [ $? = 1 ]
  echo "differs $(wc -l </tmp/differences) \${volume##*/}"
  head -n 10 /tmp/differences`);

/** Reads the backup of each of CLAIMS, so that damage ends a restore before the application stops. */
export const verifyScript = `${readIndex}
for claim in $CLAIMS; do
  echo "reading $claim"
  restic dump --no-lock "$SNAPSHOT:${volumeDirectory}/$claim" / >/dev/null
  for id in $(copies_in "${volumeDirectory}/$claim" | cut -d ' ' -f 1); do
    restic dump --no-lock "$SNAPSHOT:${copyDirectory}/$id" / >/dev/null
  done
done
`;

/**
 * For a file of `files` within a volume, the runtime creates missing directories as root. No other user can delete
 * them, so those that are newer than the snapshot stay. Their names have no spaces.
 */
const keepMountPoints = `[ "$OVERWRITE" = never ] || [ "$(id -u)" = 0 ] ||
    for directory in $(find "$volume" -mindepth 1 -type d -user 0 ! -perm -020 -prune ! -name lost+found -print); do
      listed=$(restic ls --no-lock "$SNAPSHOT" "$directory")
      echo "$listed" | grep -qxF "$directory" || set -- "$@" --exclude "\${directory#"$volume"}"
    done`;

/** A snapshot without copies has the journals of its time. They would damage a newer database that stays. */
const skipOldJournals = `if [ "$OVERWRITE" = never ]; then
    restic ls --no-lock --recursive "$SNAPSHOT" "$volume" >/tmp/listed
    grep -E '^/.*-(wal|shm|journal)$' /tmp/listed >/tmp/journals || [ $? = 1 ]
    while IFS= read -r file; do
      [ "$(head -c 15 "\${file%-*}" 2>/dev/null | tr -d '\\0')" != "SQLite format 3" ] ||
        set -- "$@" --exclude "$(literal "\${file#"$volume"}")"
    done </tmp/journals
  fi`;

/** With `--delete`, the restore of the volume has removed the originals. */
const placeCopies = `while IFS= read -r line; do
    file=\${line#* }
    [ ! -e "$file" ] || continue
    for suffix in ${journals}; do rm -f "$file$suffix"; done
    ${restoreCopy}
  done </tmp/copies`;

/** Keeps existing files. With OVERWRITE=always, makes the volumes identical to the snapshot. */
export const restoreScript = forEachVolume(`set -- --overwrite "$OVERWRITE"
  [ "$OVERWRITE" = never ] || set -- "$@" --delete
  ${keepMountPoints}
  ${skipOldJournals}
  ${restore} "$@"
  ${placeCopies}`);
