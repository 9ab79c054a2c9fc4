import { notOursCodes, repositoriesFolder, verifiedFolder, verifyRunsOf } from "../model/server";
import { scriptFile } from "../../../base/kubernetes/scriptFile";
import { oldRepositoryFunctions } from "../../../migrations/platform/oldRepositories";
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
export const besideServer = `\n${scriptFile(__dirname, "besideServer.sh", {
  TOOL_DIRECTORY: toolDirectory,
  CREDENTIAL_FUNCTIONS: credentialFunctions,
  BUCKET_GUARD: bucketGuard,
  REPOSITORIES_FOLDER: repositoriesFolder,
  USE_OLD_REPOSITORY: oldRepositoryFunctions.use,
  OLD_REPOSITORIES: oldRepositoryFunctions.names,
})}`;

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
export const findDamageScript = scriptFile(__dirname, "findDamage.sh", { IN_REPAIR: inRepair });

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
