# Reads all data of a repository, and prints its damage. `findDamageScript` of scripts.ts has the values.

__IN_REPAIR__
# Of two runs of 'restic init' at once, each leaves a key. One is surplus only if another reads all backups.
surplus_keys() {
  local key surplus= reads=
  for key in $(rclone lsf "$folder/keys/"); do
    if restic check --no-lock --key-hint "$key" >/dev/null; then reads=1
    elif grep -q "config or key $key is damaged" restic.log; then surplus="$surplus $key"
    fi
  done
  [ -n "$reads" ] && [ -n "$surplus" ] && [ ! -e unreadable ] && printf 'damage key %s\n' $surplus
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
