import { repositoriesFolder, verifiedFolder } from "../../config/backups/server";
import { credentialFunctions } from "./credentials";
import { expiredSnapshots } from "./retention";

/*
 * Scripts for the pod of the maintenance, which has BusyBox, restic, rclone and jq. With the variable REPOSITORY, they
 * take only that repository. Kubernetes would turn `$$` into `$`.
 */

export const toolDirectory = "/tmp/bin";
export const oldPasswordVariable = "OLD_PASSWORD";

/** The termination message of the maintenance. It has a line `<fault> <repository>` for each repository with a fault. */
export const faultsFile = "/tmp/faults";

/** restic's exit codes for a folder without a repository, and for a repository of another cluster. */
const notOurs = "10 | 12";

/** The start of each script. */
export const besideServer = `
set -euo pipefail
cd /tmp
export PATH="${toolDirectory}:$PATH" RESTIC_CACHE_DIR=/tmp/cache TZ=UTC
if [ -n "\${BUCKET_ROOTS:-}" ]; then
  printf %s "$BUCKET_ROOTS" >roots.pem
  export RCLONE_CA_CERT=/tmp/roots.pem RESTIC_CACERT=/tmp/roots.pem
fi
${credentialFunctions}
use() { folder=$FOLDER/$1; export RESTIC_REPOSITORY="$FOLDER_URL/$1" RESTIC_PASSWORD="$2"; }
use_repository() { use "${repositoriesFolder}/$1" "$(password_of "$1")"; }
use_old_repository() { use "$1" "$${oldPasswordVariable}"; }
names_in() {
  rclone lsf --dirs-only --dir-slash=false "$1" |
    awk -v only="\${REPOSITORY:-}" '/^[a-z0-9][a-z0-9.-]*$/ && (only == "" || only == $0)'
}
repositories() { names_in "$FOLDER/${repositoriesFolder}"; }
old_repositories() { [ -z "\${${oldPasswordVariable}:-}" ] || names_in "$FOLDER"; }
`;

/** A file records the last intact part, so a damaged part fails every run until it is repaired. */
const verifyPart = (parts: number): string => `record=$FOLDER/${verifiedFolder}/$1
  last=$(rclone cat --quiet "$record" 2>/dev/null | tr -cd 0-9) || last=0
  part=$((\${last:-0} % ${parts} + 1))
  restic check --no-lock --read-data-subset "$part/${parts}" || return 1
  echo "$part" | rclone rcat "$record" || return 2`;

/**
 * Verifies a part of each repository, and then deletes its expired snapshots. Nothing is deleted from a damaged one.
 * The order is random: a repository that exhausts the memory or the deadline does not always hold back the same others.
 */
export const maintenanceScript = ({
  retentionDays,
  verifyRuns = 7,
}: {
  readonly retentionDays: number;
  readonly verifyRuns?: number | undefined;
}): string => `${besideServer}
retention=${retentionDays}d
cat >expired.jq <<'END'
${expiredSnapshots}
END
verify() {
  ${verifyRuns === 0 ? "restic check --no-lock || return 1" : verifyPart(verifyRuns)}
}
stored_snapshots() {
  restic snapshots --no-lock --json >snapshots.json &&
    rclone lsjson --files-only --no-mimetype "$folder/snapshots" >files.json &&
    jq --slurpfile files files.json '($files[0] | map({(.Name): .ModTime}) | add) as $stored
      | map({id, time, hostname, paths, stored: $stored[.id]} | select(.stored))' snapshots.json
}
forget() {
  ids=$(sed -n "s/^$1 //p" expired)
  [ -z "$ids" ] || { restic unlock && restic forget --quiet --retry-lock 30m --prune $ids; }
}
expire() {
  stored_snapshots >own.json || return
  echo [] >old.json
  if echo "$old" | grep -qxF "$1"; then
    use_old_repository "$1"
    restic cat config --no-lock >/dev/null 2>&1 && { stored_snapshots >old.json || echo [] >old.json; }
  fi
  jq -rs --argjson days "\${retention%d}" "{own: .[0], old: .[1]} | $(cat expired.jq)" own.json old.json >expired || return
  (use_repository "$1" && forget own) && forget old
}
fault() { echo "$1 $2" | tee -a ${faultsFile}; }
names=$(repositories | shuf)
old=$(old_repositories)
for name in $names; do
  echo "repository $name"
  rm -rf "$RESTIC_CACHE_DIR"
  use_repository "$name"
  code=0
  restic cat config --no-lock >/dev/null || code=$?
  case $code in
    0) verify "$name" || code=$? ;;
    ${notOurs}) continue ;;
  esac
  case $code in
    0) expire "$name" || fault failed "$name" ;;
    1) fault damaged "$name" ;;
    *) fault failed "$name" ;;
  esac
done
[ ! -s ${faultsFile} ]
`;

const list = (isOld: boolean): string => `
names=$(${isOld ? "old_" : ""}repositories)
for name in $names; do
  use_${isOld ? "old_" : ""}repository "$name"
  code=0
  restic snapshots --no-lock --no-cache --json >snapshots.json 2>errors || code=$?
  case $code in
    0) jq -c --arg repository "$name" '{$repository, old: ${isOld}, snapshots: .}' snapshots.json ;;
    ${notOurs}) ;;
    *) tail -n 1 errors | jq -cR --arg repository "$name" '{$repository, old: ${isOld}, error: (fromjson? | .message) // .}' ;;
  esac
done
`;

/** Prints a line `{repository, old, snapshots}` or `{repository, old, error}` for each repository. */
export const listAllScript = besideServer + list(false) + list(true);

/** The same for the repositories of 0.2.0 and 0.3.0 only. */
export const listOldScript = besideServer + list(true);

/** Copies SNAPSHOT, a whole id, from the old repository of REPOSITORY into its own. Prints the id of the copy. */
export const fetchOldScript = `${besideServer}
use_old_repository "$REPOSITORY"
origin=$(restic cat snapshot --no-lock "$SNAPSHOT" | jq -r '.original // env.SNAPSHOT')
export RESTIC_FROM_REPOSITORY="$RESTIC_REPOSITORY" RESTIC_FROM_PASSWORD="$RESTIC_PASSWORD"
use_repository "$REPOSITORY"
restic cat config --no-lock >/dev/null 2>&1 || restic init --quiet --copy-chunker-params
restic unlock
restic copy --retry-lock 2h "$SNAPSHOT"
restic snapshots --no-lock --json | jq -er --arg origin "$origin" 'map(select(.original == $origin)) | last.id'
`;

/**
 * The first step of a repair: drops damaged data, so that the next backup uploads it again. The name of a file in a
 * repository is its checksum.
 */
export const dropDamageScript = `${besideServer}
use_repository "$REPOSITORY"
restic unlock
rclone hashsum sha256 --download "$folder/snapshots" | awk 'length($1) == 64 && $1 != $2 { print $2 }' >unreadable
[ ! -s unreadable ] || rclone delete --verbose --files-from-raw unreadable "$folder/snapshots"
restic repair index
restic check --read-data 2>&1 | tee check.log || true
packs=$(sed -n 's/^restic repair packs //p' check.log)
[ -z "$packs" ] || restic repair packs $packs
`;

/** The last step: removes the files that are still damaged from the snapshots. */
export const repairSnapshotsScript = `${besideServer}
use_repository "$REPOSITORY"
restic repair snapshots --forget
restic check
`;
