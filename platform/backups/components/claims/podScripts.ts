import {
  checkOriginals,
  copyDirectory,
  optionsForCopies,
  optionsForSkips,
  reportCopies,
  sqliteStamp,
  volumeDirectory,
} from "../snapshotScripts";
import { isSystemFile, marksDirectory } from "../../../readyMade/foreignFiles";
import { scriptFile } from "../../../../base/kubernetes/scriptFile";
import { liveDatabasesMark } from "../../model/claimBackups";
import { skipTag } from "../../model/skipPatterns";
import { sharedStorageClass, sharesNamespace } from "../../../../config/sections/sharedStorage";
import { restoreMarker } from "../names";
import {
  failedRun,
  openSeries,
  snapshotTags,
  takeSeriesSnapshot,
  useCopiedPrograms,
} from "../series";

/* Scripts for the pods in the namespace of a claim. `$NAME` is the claim, or the cluster of CloudNativePG. */

export const claimPath = (name: string): string => `${volumeDirectory}/${name}`;
export const dumpPath = (name: string): string => `/${name}.dump`;

const volume = `"${claimPath("$NAME")}"`;
const dump = `"${dumpPath("$NAME")}"`;

/** The tag of a share's snapshot if applications have accepted that share. It can be empty, as an inbox is. */
export const markedTag = "marked";

const shareFunctions = scriptFile(__dirname, "share.sh", {
  MARKS: marksDirectory,
  RESTORE_MARKER: restoreMarker,
  IGNORED: isSystemFile,
  DISK_TAG: snapshotTags.disk,
});

/** Names the disk, and adds the options of restic for a share to `$@`. */
const addClaim = `case ,\${TAGS:-}, in
  *,class=${sharedStorageClass},*) add_share; set -- "$@" --exclude "$volume/${marksDirectory}" \${marked:+--tag ${markedTag}} \${lineage:+--tag "$lineage"} ;;
  *) add_volume "$volume" ;;
esac
if [ -n "\${SKIPS:-}" ]; then
  printf '%s\\n' "$SKIPS" | sed "s,/,$volume/," >/tmp/skips
  ${optionsForSkips}
  set -- "$@" --tag "${skipTag}$(printf %s "$SKIPS" | base64 -w 0)"
fi`;

/** The pod asks to run again as another user. With `FINDS_USER`, its termination message has `<user>:<group>`. */
export const otherUserCode = 75;

const reportUnreadable = `file=$(unreadable | head -c 200)
    case $RESTIC_REST_USERNAME,\${TAGS:-}, in
      ${sharesNamespace},*) fix="export the share with no_root_squash, let that user read them, or give the share 'backup: false'" ;;
      *,class=${sharedStorageClass},*) fix="let that user read them" ;;
      *) fix="make them readable for the group of fsGroup" ;;
    esac
    echo "The backup lacks files that the user $(id -u) cannot read\${file:+, such as \${file#"$volume"/}}. Fix: $fix"`;

/**
 * With `FINDS_USER`, no pod has told who can read the files. With `NEEDS_ALL`, a user who cannot read them all takes
 * no snapshot. With `ACCEPTS_LIVE`, a database without a copy is no failure. The marker of a restore that was given up counts for a
 * week. restic takes no parent that lacks one of the paths, so it would read all files again for the first copy.
 */
export const claimBackupScript = `
volume=${volume}
${shareFunctions}
if [ -n "\${FINDS_USER:-}" ]; then
  file=$(find_saved -maxdepth 3 ! -user 0 -print 2>/dev/null | head -n 1)
  [ -n "$file" ] || file=$(unreadable)
  [ -z "$file" ] || { stat -c %u:%g "$file" >/dev/termination-log; exit ${otherUserCode}; }
fi
[ -z "\${NEEDS_ALL:-}" ] || [ -z "$(unreadable)" ] || exit ${otherUserCode}
[ -z "\${ACCEPTS_LIVE:-}" ] || rm -f ${copyDirectory}/failed ${sqliteStamp}
${openSeries}
set --
${addClaim}
if [ "$SERIES" = claim ] && [ -n "$(find ${volume}/${restoreMarker} -mtime -7 2>/dev/null)" ]; then
  echo "A restore of $NAME has not ended, so this backup counts as incomplete"
  set -- "$@" --tag ${failedRun}
fi
${optionsForCopies}
if [ -e ${copyDirectory}/index ]; then
  parent=$(restic snapshots --no-lock --json --host "$SERIES" --path ${volume} | jq -r 'max_by(.time).id // empty')
  set -- "$@" \${parent:+--parent "$parent"} ${copyDirectory}
fi
${takeSeriesSnapshot} "$@" --exclude ${volume}/lost+found --exclude ${volume}/${restoreMarker} ${volume} || {
  code=$?
  if [ $code = 3 ]; then
    ${reportUnreadable}
  fi
  exit $code
}
${checkOriginals("find_saved")}
${reportCopies(` (docs/applications/volume-databases.md#sqlite). To accept such files: kubectl label pvc/$NAME --namespace $RESTIC_REST_USERNAME ${liveDatabasesMark}=true`)}`;

/** Both numbers stay through a failover. A new cluster or database has others. */
const databaseIdentity =
  "SELECT system_identifier, oid FROM pg_control_system(), pg_database WHERE datname = current_database()";

/** restic saves no snapshot of a dump that fails. It would find no duplicates in a compressed one. */
export const databaseBackupScript = `${useCopiedPrograms}
${openSeries}
add_disk "$NAME" "$(psql --no-psqlrc -Atc '${databaseIdentity}')"
${takeSeriesSnapshot} --stdin-filename ${dump} --stdin-from-command -- pg_dump --format=custom --compress=0`;

/** Prints SQL that ends with COMMIT only if the whole dump could be read. */
const dumpAsSql = `restic dump --no-lock "$SNAPSHOT" ${dump} | pg_restore --single-transaction --no-owner --file=-`;

export const databaseVerifyScript = `${useCopiedPrograms}
${dumpAsSql} >/dev/null`;

/** Replaces all that the user owns, in one transaction. A dump expects the schema `public`. */
export const databaseRestoreScript = `${useCopiedPrograms}
set -eu
{
  echo "SELECT pg_terminate_backend(pid) FROM pg_stat_activity
    WHERE usename = current_user AND datname = current_database() AND pid != pg_backend_pid();
  SET client_min_messages = error;
  BEGIN;
  DROP OWNED BY current_user CASCADE;
  CREATE SCHEMA IF NOT EXISTS public AUTHORIZATION pg_database_owner;"
  ${dumpAsSql} && touch /tmp/complete
} | psql --no-psqlrc --quiet --set ON_ERROR_STOP=1 >/dev/null
test -e /tmp/complete`;

/** Prints `group <id>` for the groups of the files in `$SNAPSHOT`. A user can give a file only one of its own groups. */
export const listGroupsScript = `restic ls --no-lock --json "$SNAPSHOT" | jq -r '.gid | numbers | "group \\(.)"' | sort -u | head -n 64`;
