# Resolves the snapshot of a restore, and reads its index. `readIndex` of backupScripts.ts has the values.

set -eu
__DOWNLOADS__
refuse() { echo "$1"; exit __REFUSAL_CODE__; }
[ "$SNAPSHOT" != latest ] || export RESTIC_HOST=__BACKUP_HOST__
restic ls --no-lock --json "$SNAPSHOT" __VOLUME_DIRECTORY__ __COPY_DIRECTORY__ >/tmp/top
SNAPSHOT=$(head -n 1 /tmp/top | jq -er .id)
saved_as() { jq -r --arg path "$1" 'select(.path == $path) | "\(.uid):\(.gid) \(.mode)"' /tmp/top; }
is_saved() {
  found=$(saved_as "$1") && [ -n "$(saved_as __VOLUME_DIRECTORY__)" ] || refuse "The backup has no volumes"
  [ -z "$found" ] || return 0
  [ -z "${REQUIRED:-}" ] || refuse "The backup lacks the volume ${1##*/}"
  echo "The volume ${1##*/} is newer than the backup, and stays as it is"
  return 1
}
: >/tmp/index
[ -z "$(saved_as __COPY_DIRECTORY__/index)" ] ||
  restic dump --no-lock "$SNAPSHOT" __COPY_DIRECTORY__/index >/tmp/index
copies_in() { grep "^[^ ]* $1/" /tmp/index || [ $? = 1 ]; }
source_of() { sed -n "s,^\([^ ]*\) $1\$,__COPY_DIRECTORY__/\1/${1##*/},p" /tmp/index | grep . || echo "$1"; }
exists() { [ -e "$1" ] || [ -L "$1" ]; }
has_files() {
  exists "$1" && [ -n "$(find "$1" -name lost+found -prune -o -name __MARKS_DIRECTORY__ -prune -o ! -type d ! -name __RESTORE_MARKER__ -print 2>&1 | head -n 1)" ]
}
