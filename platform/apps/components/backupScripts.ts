import { marksDirectory } from "../../readyMade/foreignFiles";
import { scriptFile } from "../../../base/kubernetes/scriptFile";
import { listSnapshotsScript } from "../../backups/components/client";
import { refusalCode, restoreMarker } from "../../backups/components/names";
import { downloads, readPacks } from "../../backups/components/reading";
import { failedRun } from "../../backups/components/series";
import {
  copyDirectory,
  journals,
  literal,
  optionsForSkips,
  snapshotHosts,
  volumeDirectory,
} from "../../backups/components/snapshotScripts";

/* Scripts that list, compare and restore an application's volumes, for the restic image, whose shell is BusyBox. */

export {
  backupScript,
  copyDirectory,
  repairScript,
  saveScript,
  snapshotHosts,
  volumeDirectory,
} from "../../backups/components/snapshotScripts";

/** Prints no JSON if no backup has run yet. The repository also has the other data of the namespace. */
export const listScript = listSnapshotsScript(
  `--host ${snapshotHosts.backup} --host ${snapshotHosts.beforeRestore} --host ${failedRun}`,
);

/**
 * Resolves `$SNAPSHOT`, and defines functions of a mount point. `saved_as` prints its owner and its mode as Go has it.
 * `is_saved` reports a volume that is newer than the snapshot; with `$REQUIRED`, that ends the script. `copies_in`
 * prints the lines of the snapshot's index for files in the volume. `source_of` prints the volume's directory in the
 * snapshot: a copy, if the whole volume is a data directory. `has_files` also succeeds for a path that it cannot read.
 */
const readIndex = `\n${scriptFile(__dirname, "readIndex.sh", {
  DOWNLOADS: downloads,
  REFUSAL_CODE: refusalCode,
  BACKUP_HOST: snapshotHosts.backup,
  VOLUME_DIRECTORY: volumeDirectory,
  COPY_DIRECTORY: copyDirectory,
  MARKS_DIRECTORY: marksDirectory,
  RESTORE_MARKER: restoreMarker,
})}`;

/**
 * `$SKIPS` has the `skipPatterns` of what a restore does not touch in a share. `list_skips` writes them to /tmp/skips,
 * with each parent that is no directory in the snapshot: restic would delete it with all that it has. `unskipped`
 * filters lines of the index. `missing_in <target>` prints the paths of /tmp/plan that do not exist, relative to the volume.
 */
const start = scriptFile(__dirname, "restoreSkips.sh", {
  READ_INDEX: readIndex,
  LITERAL: literal,
}).trimEnd();

/** Volume by volume: restic fails for a mount point that belongs to another user. */
const forEachVolume = (commands: string): string => `
for volume in ${volumeDirectory}/*; do
  is_saved "$volume" || continue
  source=$(source_of "$volume")
  list_skips
  copies_in "$volume" | unskipped >/tmp/copies
  ${commands}
done
`;

const ownEntries = `--exclude /lost+found --exclude /${restoreMarker} --exclude /${marksDirectory}`;

const ofVolume = `"$SNAPSHOT:$source" --target "$volume" ${ownEntries}`;

/**
 * restic deletes nothing if it restores nothing, as from a snapshot that has only copies. This then runs a command for
 * each `entry` at the top of the volume that has no copy, and that the options in `$@` do not exclude. `inside` is
 * its path in the volume.
 */
const forEachLeftover = (command: string): string => `is_selected() {
    selected=0
    for option in ${ownEntries} "$@"; do
      case $inside/ in \${option#!}/*) case $option in '!'*) selected=0 ;; *) selected=1 ;; esac ;; esac
    done
    return $selected
  }
  restic ls --no-lock --json "$SNAPSHOT" "$source" </dev/null >/tmp/listing
  jq -r --arg top "$source" 'select(.path and .path != $top) | "/" + .name' /tmp/listing >/tmp/entries
  restores_any=
  while [ -z "$restores_any" ] && IFS= read -r inside; do ! is_selected "$@" || restores_any=1; done </tmp/entries
  [ -n "$restores_any" ] || for entry in "$volume"/* "$volume"/.[!.]* "$volume"/..?*; do
    inside=\${entry#"$volume"}
    exists "$entry" && is_selected "$@" && ! cut -d ' ' -f 2- /tmp/copies | grep -qxF -- "$entry" || continue
    ${command}
  done`;

/** For a `line` of the index, and its `file`. */
const ofCopy = `"$SNAPSHOT:${copyDirectory}/\${line%% *}" --target "\${file%/*}"`;

/** Also deletes what the copy of a data directory lacks. PostgreSQL would replay a later WAL file. */
const ofExactCopy = `${ofCopy} --include "$(literal "/\${file##*/}")" --delete`;

/** Writes what a restore would do to /tmp/plan. */
const plan = (options: string): string =>
  `restic restore --no-lock ${options} --dry-run --verbose=2 </dev/null >/tmp/plan`;

/** Writes what a restore would replace or delete to /tmp/differences, and what it would add to /tmp/missing. */
const findDifferences = `set --
  ${optionsForSkips}
  : >/tmp/differences
  : >/tmp/missing
  while IFS= read -r line; do
    file=\${line#* }
    for suffix in '' ${journals}; do set -- "$@" --exclude "$(literal "\${file#"$volume"}$suffix")"; done
    [ -e "$file" ] || { printf '%s\\n' "$file" >>/tmp/missing; continue; }
    ${plan(ofExactCopy)}
    missing_in "\${file%/*}" >>/tmp/missing
    if [ -s "$file-wal" ] || grep -qE '^(updated|deleted) ' /tmp/plan; then
      printf 'updated %s with size unknown\\n' "\${file#"$volume"}" >>/tmp/differences
    fi
  done </tmp/copies
  ${plan(`${ofVolume} "$@" --delete`)}
  missing_in "$volume" >>/tmp/missing
  grep -E '^(updated|deleted) ' /tmp/plan >>/tmp/differences || [ $? = 1 ]`;

const compareVolumes = forEachVolume(`${findDifferences}
  ${forEachLeftover(`printf 'deleted %s\\n' "$inside" >>/tmp/differences`)}
  echo "differs $(wc -l </tmp/differences) \${volume##*/}"
  head -n 10 /tmp/differences`);

/** Prints `differs <count> <claim>` and the first files that a restore would replace or delete. */
export const compareScript = `${start}${compareVolumes}`;

/**
 * Reads the backup of each of CLAIMS that has files or is not mounted, so that damage ends a restore before the
 * application stops. `read_packs` reads the other volumes too, so a small part of the snapshot is read file by file:
 * a request takes about as long as a MiB. So is a part of a snapshot that is damaged somewhere.
 */
export const verifyScript = `${readIndex}${readPacks}
set --
for claim in $CLAIMS; do
  volume=${volumeDirectory}/$claim
  is_saved "$volume" || continue
  if [ -d "$volume" ] && ! has_files "$volume"; then echo "The volume $claim has no files to lose"; continue; fi
  set -- "$@" "$(source_of "$volume")"
  for id in $(copies_in "$volume" | cut -d ' ' -f 1); do set -- "$@" "${copyDirectory}/$id"; done
done
if [ $# != 0 ]; then
  way=$(restic ls --no-lock --long "$SNAPSHOT" | awk -v wanted="$*" 'BEGIN { count = split(wanted, paths) }
    /^[ugt]*-/ && $7 != "${copyDirectory}/index" {
      for (i = 1; i <= count; i++) if (index($7, paths[i] "/") == 1) { files++; next }
      others += $4 + 1
    }
    END { print (others == 0 ? "all" : others > files * 1048576 ? "files" : "packs") }')
  if [ "$way" = all ]; then read_packs
  elif [ "$way" = files ] || ! read_packs; then
    for path; do download dump --target /dev/null "$SNAPSHOT:$path" /; done
  fi
fi
`;

/**
 * For a file of `files` within a volume, the runtime creates missing directories as root. No other user can delete
 * them, so those that are newer than the snapshot stay. Their names have no spaces.
 */
const keepMountPoints = `[ "$(id -u)" = 0 ] ||
    for directory in $(find "$volume" -mindepth 1 -type d -user 0 ! -perm -020 -prune ! -name lost+found -print); do
      saved=$source\${directory#"$volume"}
      listed=$(restic ls --no-lock "$SNAPSHOT" "$saved")
      echo "$listed" | grep -qxF "$saved" || set -- "$@" --exclude "\${directory#"$volume"}"
    done`;

/** Defines `stays <path>`, which succeeds for a file, and for a directory with files. It reports such a directory. */
const stays = `stays() {
  has_files "$1" || return 1
  [ ! -d "$1" ] || echo "$1 stays as it is, because files of two times would damage it. --replace restores it"
}`;

/** Files that mark a data directory of PostgreSQL, MySQL, MariaDB or MongoDB. */
const dataMarkers = "global/pg_control|ibdata1|aria_log_control|WiredTiger";

/**
 * A database that stays gets no file of the snapshot: no journal of SQLite, and nothing in a data directory. restic
 * would also delete a file or a link that has the name of a directory in the snapshot. SQLite would apply the journal
 * of a lost database to the restored one, so that is deleted.
 */
const keepFiles = `restic ls --no-lock --long --recursive "$SNAPSHOT" "$source" >/tmp/saved
    sed -n "s,^d[^/]* $source/,$volume/,p" /tmp/saved >/tmp/directories
    while IFS= read -r directory; do
      if [ -L "$directory" ] || [ -f "$directory" ]; then set -- "$@" --exclude "$(literal "\${directory#"$volume"}")"; fi
    done </tmp/directories
    sed -n "s,^[^/]* $source/,$volume/,p" /tmp/saved >/tmp/listed
    find "$volume" -name lost+found -prune -o -type f \\( -name '*-wal' -o -name '*-journal' \\) -print | while IFS= read -r file; do
      [ -f "$file" ] && ! exists "\${file%-*}" && grep -qxF -- "\${file%-*}" /tmp/listed || continue
      case $(od -An -N 3 -tx1 "$file") in '' | ' 37 7f 06' | ' d9 d5 05') rm -f "$file" "\${file%-*}-shm" ;; esac
    done
    grep -E -- '-(wal|shm|journal)$' /tmp/listed >/tmp/journals || [ $? = 1 ]
    while IFS= read -r file; do
      [ "$(head -c 15 "\${file%-*}" 2>/dev/null | tr -d '\\0')" != "SQLite format 3" ] ||
        set -- "$@" --exclude "$(literal "\${file#"$volume"}")"
    done </tmp/journals
    sed -nE 's,/(${dataMarkers})$,,p' /tmp/listed | sort -u >/tmp/databases
    while IFS= read -r directory; do
      ! stays "$directory" || set -- "$@" --exclude "$(literal "\${directory#"$volume"}")/*"
    done </tmp/databases`;

/** Succeeds for a volume that equals the snapshot, as after an earlier attempt. */
const refuseFiles = `${findDifferences}
    sed 's/^/missing /' /tmp/missing | cat /tmp/differences - | head -n 10 | grep . &&
      refuse "The volume \${volume##*/} has files that differ from the backup, so it stays as it is"
    echo "The volume \${volume##*/} equals the backup"
    continue`;

/**
 * Chooses the `mode`, and writes the marker. Its first line has `$RESTORE`, the snapshot and the mode: `replace`, `fill`
 * for a volume without files, or `keep`. Without `replace`, the missing files follow. restic gives a file its full size
 * before its content, so the next attempt overwrites all files of the first two modes, or else deletes those listed.
 * Since another restore's marker, an application may have changed those files.
 */
const markVolume = scriptFile(__dirname, "markVolume.sh", {
  RESTORE_MARKER: restoreMarker,
  REFUSE_FILES: refuseFiles,
  OPTIONS_FOR_SKIPS: optionsForSkips,
  KEEP_MOUNT_POINTS: keepMountPoints,
  REMOVE_LEFTOVERS: forEachLeftover('rm -rf "$entry"'),
  KEEP_FILES: keepFiles,
  PLAN_VOLUME: plan(`${ofVolume} "$@"`),
  PLAN_COPY: plan(ofCopy),
}).trimEnd();

/** The originals still exist in a volume whose snapshot has only copies. */
const placeCopies = (download: string): string => `while IFS= read -r line; do
    file=\${line#* }
    if [ "$mode" = keep ] && stays "$file"; then continue; fi
    for suffix in ${journals}; do rm -f "$file$suffix"; done
    ${download} restore ${ofExactCopy}
  done </tmp/copies`;

/** Only root and the owner may do this. Go has the bits setuid, setgid and sticky at 23, 22 and 20. */
const restoreMountPoint = `saved=$(saved_as "$volume")
  bits=\${saved#* }
  [ "$mode" = keep ] ||
    { chown "\${saved% *}" "$volume" && chmod "$(printf %o $((bits & 511 | bits >> 12 & 3072 | bits >> 11 & 512)))" "$volume"; } 2>/dev/null ||
    [ "$(id -u)" != 0 ] || echo "The top of the volume \${volume##*/} keeps its owner: the storage refuses the change"`;

/**
 * Defines `compared <download> <command of restic>`, which then fails if a second restore would write data. restic reads
 * a file only if its size or time differs. The files of a damaged backup are listed anyway.
 */
const compared = `compared() {
  "$@"
  shift 2
  ! grep -qs "^$volume/" /tmp/lost || return 0
  restic restore --no-lock --overwrite if-changed "$@" --dry-run --json </dev/null >/tmp/result
  bytes=$(jq -er 'select(.message_type == "summary") | .bytes_restored // 0' /tmp/result)
  [ "$bytes" = 0 ] || refuse "After the restore, $bytes bytes of the volume \${volume##*/} differ from the backup"
}`;

const restoreVolumes = (download: string, unmark: string, ofCopies = download): string =>
  forEachVolume(`${markVolume}
  ${download} restore ${ofVolume} "$@"
  ${placeCopies(ofCopies)}
  ${restoreMountPoint}
  sync -f "$volume"
  ${unmark}`);

/**
 * Keeps existing files. With OVERWRITE=always, makes the volumes identical to the snapshot. With ONLY_EMPTY, it writes
 * to no volume that has files, unless they are from an interrupted restore.
 */
export const restoreScript = `${start}
${stays}
${compared}${restoreVolumes("compared download", 'rm -f "$marker"')}`;

/** That of the CronJob `restore`, which each command replaces. A change would update every deployed application. */
export const manualRestoreScript = `${start}
${stays}${restoreVolumes("download", 'rm -f "$marker"')}`;

/** With BELOW, that directory of the claim `$NAME` stands for the whole volume. */
const takeDirectory = `if [ -n "\${BELOW:-}" ]; then
  top=${volumeDirectory}/$NAME
  restic ls --no-lock --json "$SNAPSHOT" ${volumeDirectory} "$top/$BELOW" >/tmp/below
  jq -c --arg top "$top" 'select(.path != $top) | if .path == $top + "/" + env.BELOW then .path = $top else . end' /tmp/below >/tmp/top
  source_of() { echo "$1/$BELOW"; }
  while IFS= read -r line; do
    case \${line#* } in "$top/$BELOW"/*) printf '%s %s\\n' "\${line%% *}" "$top/\${line#* "$top/$BELOW"/}" ;; esac
  done </tmp/index >/tmp/below
  mv /tmp/below /tmp/index
fi`;

/**
 * The same without the files that are damaged in the backup. It then prints `lost <count>`, and `lost <path>` for the
 * first ones. Their volume keeps its marker for another attempt. A damaged copy of a database still fails.
 */
export const salvageScript = `${start}
${takeDirectory}
${stays}
${compared}
${scriptFile(__dirname, "salvage.sh")}${restoreVolumes("compared salvage", 'grep -q "^$volume/" /tmp/lost || rm -f "$marker"', "compared download")}
[ ! -s /tmp/lost ] || { sort -u /tmp/lost | wc -l; sort -u /tmp/lost | sed -n 1,20p; } | sed 's/^/lost /'
`;

/** Restores into a scratch volume, and then prints what `compareScript` does. */
export const testScript = `${manualRestoreScript}${compareVolumes}`;
