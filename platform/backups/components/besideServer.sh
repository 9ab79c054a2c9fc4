# The start of each script that reads the bucket directly. `besideServer` of scripts.ts has the values.

set -euo pipefail
cd /tmp
export PATH="__TOOL_DIRECTORY__:$PATH" RESTIC_CACHE_DIR=/tmp/cache TZ=UTC
if [ -n "${BUCKET_ROOTS:-}" ]; then
  printf %s "$BUCKET_ROOTS" >roots.pem
  export RCLONE_CA_CERT=/tmp/roots.pem RESTIC_CACERT=/tmp/roots.pem
fi
__CREDENTIAL_FUNCTIONS____BUCKET_GUARD__
use() { folder=$FOLDER/$1; export RESTIC_REPOSITORY="$FOLDER_URL/$1" RESTIC_PASSWORD="$2"; }
use_repository() { use "__REPOSITORIES_FOLDER__/$1" "$(password_of "$1")"; }
__USE_OLD_REPOSITORY__
names_in() {
  rclone lsf --dirs-only --dir-slash=false "$1" |
    awk -v only="${REPOSITORY:-}" '/^[a-z0-9][a-z0-9.-]*$/ && (only == "" || only == $0)'
}
repositories() { names_in "$FOLDER/__REPOSITORIES_FOLDER__"; }
__OLD_REPOSITORIES__
# restic takes any 404 for a folder without a repository. A listing must confirm it.
open_repository() {
  local status=0 files
  restic cat config --no-lock >/dev/null || status=$?
  [ $status = 10 ] || return $status
  files=$(rclone lsf --files-only "$folder/") || return
  echo "$files" | grep -qx config || return 10
  unreadable "$folder/config is listed, but was not found"
}
