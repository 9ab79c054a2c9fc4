import {
  notOursCodes,
  repositoriesFolder,
  verifiedFolder,
  verifyRunsOf,
} from "../../config/model/backups/server";
import { scriptFile } from "../../config/base/kubernetes/scriptFile";
import { oldRepositoryFunctions } from "../../migrations/backups/oldRepositories";
import { bucketGuard } from "./bucketFaults";
import { credentialFunctions } from "./credentials";
import { expiredSnapshots } from "./retention";

/*
 * Scripts for the pod of the maintenance, which has BusyBox, restic, rclone and jq. With the variable REPOSITORY, they
 * take only that repository. Kubernetes would turn `$$` into `$`.
 */

export const toolDirectory = "/tmp/bin";

/** The termination message of the maintenance. It has a line `<fault> <repository>` for each repository with a fault. */
export const faultsFile = "/tmp/faults";

/** Stands for the repository in that message, if the list of repositories is not readable. */
export const allRepositories = "*";

/** The start of each script. */
export const besideServer = `
set -euo pipefail
cd /tmp
export PATH="${toolDirectory}:$PATH" RESTIC_CACHE_DIR=/tmp/cache TZ=UTC
if [ -n "\${BUCKET_ROOTS:-}" ]; then
  printf %s "$BUCKET_ROOTS" >roots.pem
  export RCLONE_CA_CERT=/tmp/roots.pem RESTIC_CACERT=/tmp/roots.pem
fi
${credentialFunctions}${bucketGuard}
use() { folder=$FOLDER/$1; export RESTIC_REPOSITORY="$FOLDER_URL/$1" RESTIC_PASSWORD="$2"; }
use_repository() { use "${repositoriesFolder}/$1" "$(password_of "$1")"; }
${oldRepositoryFunctions.use}
names_in() {
  rclone lsf --dirs-only --dir-slash=false "$1" |
    awk -v only="\${REPOSITORY:-}" '/^[a-z0-9][a-z0-9.-]*$/ && (only == "" || only == $0)'
}
repositories() { names_in "$FOLDER/${repositoriesFolder}"; }
${oldRepositoryFunctions.names}
# restic takes any 404 for a folder without a repository. A listing must confirm it.
open_repository() {
  local status=0 files
  restic cat config --no-lock >/dev/null || status=$?
  [ $status = 10 ] || return $status
  files=$(rclone lsf --files-only "$folder/") || return
  echo "$files" | grep -qx config || return 10
  unreadable "$folder/config is listed, but was not found"
}
`;

/** A file records the last intact part, so a damaged part fails every run until it is repaired. */
const verifyPart = (parts: number): string => `records=$FOLDER/${verifiedFolder}
  last=$(rclone cat --include "/$1" "$records/" | tr -cd 0-9) || return
  part=$((\${last:-0} % ${parts} + 1))
  restic check --no-lock --read-data-subset "$part/${parts}" || return
  echo "$part" | rclone rcat "$records/$1"`;

/**
 * Verifies a part of each repository, and then deletes its expired snapshots. Nothing is deleted from a damaged one,
 * or after a failed request. The order is random: a repository that exhausts the memory or the deadline does not
 * always hold back the same others.
 */
export const maintenanceScript = ({
  retentionDays,
  cron,
  verifyRuns = verifyRunsOf({ cron }),
}: {
  readonly retentionDays: number;
  readonly cron?: string | undefined;
  readonly verifyRuns?: number | undefined;
}): string =>
  scriptFile(__dirname, "maintenance.sh", {
    BESIDE_SERVER: besideServer,
    RETENTION: `${retentionDays}d`,
    EXPIRED_SNAPSHOTS: expiredSnapshots,
    VERIFY: verifyRuns === 0 ? "restic check --no-lock" : verifyPart(verifyRuns),
    FAULTS_FILE: faultsFile,
    ALL_REPOSITORIES: allRepositories,
    NOT_OURS: notOursCodes,
  });

/** The start of each step of a repair. `locked` waits for the lock, also for that of a killed run. */
const inRepair = `${besideServer}
use_repository "$REPOSITORY"
gives_up() {
  ! is_damaged || echo "restic cannot repair this damage. Another prefix for the backups starts new repositories."
  exit 1
}
locked() {
  local status
  for attempt in $(seq 240); do
    status=0
    restic "$@" || status=$?
    [ $status = 11 ] || break
    [ $attempt = 1 ] || {
      echo "waiting for the lock of another run. That of a killed run expires after 30 minutes" >&2
      sleep 30
    }
    restic unlock >&2 || return
  done
  return $status
}
`;

/**
 * Reads all data, and changes nothing. Prints nothing for an intact repository. Otherwise it prints `damage found`, and
 * `damage <kind> <id>` for each file that is `missing` or `truncated`, or a `pack`, `index` or `snapshot` with wrong
 * content, or a surplus `key`. Such a key or a damaged index hides all other damage. `damage unread` stands for packs that
 * no index has, such as a damaged one whose deletion was interrupted. restic reads them only after it has rebuilt the index.
 */
export const findDamageScript = `${inRepair}
# Of two runs of 'restic init' at once, each leaves a key. One is surplus only if another reads all backups.
surplus_keys() {
  local key surplus= reads=
  for key in $(rclone lsf "$folder/keys/"); do
    if restic check --no-lock --key-hint "$key" >/dev/null; then reads=1
    elif grep -q "config or key $key is damaged" restic.log; then surplus="$surplus $key"
    fi
  done
  [ -n "$reads" ] && [ -n "$surplus" ] && [ ! -e unreadable ] && printf 'damage key %s\\n' $surplus
}
# 'restic init' refuses a folder with the key of a run that ended before its config. Such a key opens nothing.
lone_keys() { rclone lsf -R --files-only "$folder/" >files && ! grep -qv ^keys/ files && sed 's|^keys/|damage key |' files | grep .; }
open_repository || { [ $? = 10 ] && lone_keys && exit; is_damaged && surplus_keys && exit; gives_up; }
# Beside a missing or truncated pack, only --verbose reports the packs that no index has.
restic check --no-lock --read-data --verbose |
  awk '/: not referenced in any index$/ { print >"unread"; next } { print; fflush() }' && exit
is_damaged
mv restic.log check.log
restic snapshots --no-lock --json >/dev/null
echo "damage found"
[ ! -e unread ] || echo "damage unread"
awk '
  function found(kind, id) { gsub(/[":]/, "", id); if (!seen[id]++ && length(id) == 64) print "damage", kind, id }
  /^pack [0-9a-f]+: does not exist/ { found("missing", $2) }
  /^pack [0-9a-f]+: unexpected file size/ { found("truncated", $2) }
  /^restic repair packs / { for (word = 4; word <= NF; word++) found("pack", $word) }
  /^error: error loading index / { found("index", $5) }
  /^Ignoring "/ { found("snapshot", $2) }' check.log restic.log
`;

/**
 * Drops the damaged files whose ids are in KEYS, SNAPSHOTS, PACKS and TRUNCATED, so that the next backup uploads their
 * data again. restic saves the intact parts of a pack. It rebuilds the index from the packs that remain. The keys stay
 * if the repository opens by now.
 */
export const dropDamageScript = `${inRepair}
[ -z "\${KEYS:-}" ] || open_repository 2>/dev/null || {
  for id in $KEYS; do rclone deletefile "$folder/keys/$id"; done
  open_repository 2>/dev/null || { [ $? = 10 ] && restic init --quiet; }
}
printf '%s\\n' \${TRUNCATED:-} >incomplete-packs
set -- \${PACKS:-} \${TRUNCATED:-}
[ $# = 0 ] || locked repair packs "$@"
for id in \${SNAPSHOTS:-}; do rclone deletefile "$folder/snapshots/$id"; done
locked repair index
`;

/**
 * Writes the file `loss`, with a line for each snapshot and path that lacks data. A failed run can have left intact
 * packs out of the index, so it is rebuilt first.
 */
const findLoss = `${inRepair}
loss_in() {
  awk '
    /^snapshot [0-9a-f]+ of / { id = $2; time = substr($0, match($0, / at [0-9-]+ [0-9:]+/) + 4, 16) }
    /^(would save|saved) new snapshot/ { print "incomplete", id, time }
    /^(would delete|removed) empty snapshot/ { print "removed", id, time }
    /^  (file|dir) "/ && !/^  dir "\\/": / { sub(/^ +/, ""); print }' "$1" | sort -u
}
locked repair index
restic repair snapshots --dry-run >plan
loss_in plan >loss
digest=$(sha256sum <loss | cut -c 1-64)
`;

/** Prints what `repairSnapshotsScript` would drop, each line after `loss`: at most 20 paths, their count, and a digest. */
export const findLossScript = `${findLoss}
awk '!/^(file|dir) / || ++paths <= 20 { print "loss", $0 } END { print "loss paths", paths + 0 }' loss
echo "loss digest $digest"
`;

/**
 * Removes the data that is still missing from the snapshots, if LOSS is the digest of that loss. restic drops each
 * directory that it cannot load, so the dry run has put all of them into the cache. With `--forget`, restic would
 * remove a snapshot before its replacement is compared, and would not tag the replacement as `repaired`.
 */
export const repairSnapshotsScript = `${findLoss}
differs() { echo "The loss differs from the one that was confirmed."; exit 1; }
if [ -s loss ]; then
  [ "$digest" = "\${LOSS:-}" ] || differs
  restic snapshots --no-lock --json >before.json
  locked repair snapshots $(awk '/^(incomplete|removed) / { print $2 }' loss) >result
  loss_in result | cmp -s - loss || differs
  ids=$(restic snapshots --no-lock --json | jq -r --slurpfile before before.json \\
    '($before[0] | INDEX(.id)) as $known | .[] | select($known[.id] == null and .tags and any(.tags[]; . == "repaired")).original')
  [ -z "$ids" ] || locked forget --quiet $ids
fi
restic check --no-lock || gives_up
`;
