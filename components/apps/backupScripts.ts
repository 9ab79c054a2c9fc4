import { listSnapshotsScript } from "../backup/client";
import { failedRun } from "../backup/series";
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
  `--host ${snapshotHosts.backup} --host ${snapshotHosts.beforeRestore} --host ${failedRun}`,
);

/**
 * Defines two functions of a mount point. `copies_in` prints the lines of the snapshot's index for files in that volume.
 * `source_of` prints the volume's directory in the snapshot: a copy, if the whole volume is a data directory.
 */
const readIndex = `
set -eu
[ "$SNAPSHOT" != latest ] || export RESTIC_HOST=${snapshotHosts.backup}
restic ls --no-lock "$SNAPSHOT" ${copyDirectory} >/tmp/listed
: >/tmp/index
! grep -qxF ${copyDirectory}/index /tmp/listed ||
  restic dump --no-lock "$SNAPSHOT" ${copyDirectory}/index >/tmp/index
copies_in() { grep "^[^ ]* $1/" /tmp/index || [ $? = 1 ]; }
source_of() { sed -n "s,^\\([^ ]*\\) $1\\$,${copyDirectory}/\\1/\${1##*/},p" /tmp/index | grep . || echo "$1"; }
`;

/** Volume by volume: the mount points belong to root, so restic cannot restore their own metadata. */
const forEachVolume = (commands: string): string => `${readIndex}
${literal}
for volume in ${volumeDirectory}/*; do
  copies_in "$volume" >/tmp/copies
  source=$(source_of "$volume")
  ${commands}
done
`;

const restore = `restic restore --no-lock "$SNAPSHOT:$source" --target "$volume" --exclude /lost+found`;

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
  restic dump --no-lock "$SNAPSHOT:$(source_of "${volumeDirectory}/$claim")" / >/dev/null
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
      saved=$source\${directory#"$volume"}
      listed=$(restic ls --no-lock "$SNAPSHOT" "$saved")
      echo "$listed" | grep -qxF "$saved" || set -- "$@" --exclude "\${directory#"$volume"}"
    done`;

/** Defines `stays <path>`, which succeeds for a file, and for a directory with files. It reports such a directory. */
const stays = `stays() {
  [ -n "$(find "$1" -name lost+found -prune -o ! -type d -print 2>/dev/null | head -n 1)" ] || return 1
  [ ! -d "$1" ] || echo "$1 stays as it is, because files of two times would damage it. --replace restores it"
}`;

/** Files that mark a data directory of PostgreSQL, MySQL, MariaDB or MongoDB. */
const dataMarkers = "global/pg_control|ibdata1|aria_log_control|WiredTiger";

/** A database that stays gets no file of the snapshot: no journal of SQLite, and nothing in a data directory. */
const keepDatabases = `if [ "$OVERWRITE" = never ]; then
    restic ls --no-lock --recursive "$SNAPSHOT" "$source" >/tmp/saved
    sed -n "s,^$source/,$volume/,p" /tmp/saved >/tmp/listed
    grep -E -- '-(wal|shm|journal)$' /tmp/listed >/tmp/journals || [ $? = 1 ]
    while IFS= read -r file; do
      [ "$(head -c 15 "\${file%-*}" 2>/dev/null | tr -d '\\0')" != "SQLite format 3" ] ||
        set -- "$@" --exclude "$(literal "\${file#"$volume"}")"
    done </tmp/journals
    sed -nE 's,/(${dataMarkers})$,,p' /tmp/listed | sort -u >/tmp/databases
    while IFS= read -r directory; do
      ! stays "$directory" || set -- "$@" --exclude "$(literal "\${directory#"$volume"}")/*"
    done </tmp/databases
  fi`;

/** With `--delete`, the restore of the volume has removed the originals. */
const placeCopies = `while IFS= read -r line; do
    file=\${line#* }
    ! stays "$file" || continue
    for suffix in ${journals}; do rm -f "$file$suffix"; done
    ${restoreCopy}
  done </tmp/copies`;

/** Keeps existing files. With OVERWRITE=always, makes the volumes identical to the snapshot. */
export const restoreScript = `${stays}${forEachVolume(`set -- --overwrite "$OVERWRITE"
  [ "$OVERWRITE" = never ] || set -- "$@" --delete
  ${keepMountPoints}
  ${keepDatabases}
  ${restore} "$@"
  ${placeCopies}`)}`;
