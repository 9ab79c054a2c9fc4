# Verifies the repositories, and deletes expired snapshots. `maintenanceScript` of scripts.ts has the values.

__BESIDE_SERVER__
retention=__RETENTION__
cat >expired.jq <<'END'
__EXPIRED_SNAPSHOTS__
END
verify() {
  __VERIFY__
}
stored_snapshots() {
  restic snapshots --no-lock --json >snapshots.json &&
    rclone lsjson --files-only --no-mimetype "$folder/snapshots/" >files.json &&
    jq --slurpfile files files.json '($files[0] | map({(.Name): .ModTime}) | add) as $stored
      | map({id, time, hostname, paths, tags, original, stored: $stored[.id]} | select(.stored))' snapshots.json
}
forget() {
  ids=$(sed -n "s/^$1 //p" expired)
  [ -z "$ids" ] || { restic unlock && restic forget --quiet --retry-lock "${LOCK_WAIT:-30m}" --prune $ids; } ||
    { [ $? = 11 ] && echo "a backup is running, so a later run deletes the expired ones"; }
}
expire() {
  stored_snapshots >own.json || return
  echo [] >old.json
  if echo "$old" | grep -qxF "$1"; then
    use_old_repository "$1"
    open_repository 2>/dev/null && { stored_snapshots >old.json || echo [] >old.json; }
  fi
  jq -rs --argjson days "${retention%d}" "{own: .[0], old: .[1]} | $(cat expired.jq)" own.json old.json >expired || return
  (use_repository "$1" && forget own) && forget old
}
fault() {
  report_bucket
  [ ! -e unreadable ] || set -- unreadable "$2"
  rm -f unreadable
  echo "$1 $2" | tee -a __FAULTS_FILE__
}
names=$(repositories | shuf) && old=$(old_repositories) || { fault failed '__ALL_REPOSITORIES__'; exit 1; }
for name in $names; do
  echo "repository $name"
  rm -rf "$RESTIC_CACHE_DIR"
  use_repository "$name"
  code=0
  open_repository || code=$?
  case $code in
    0) verify "$name" || code=$? ;;
    __NOT_OURS__) continue ;;
  esac
  if [ $code = 0 ]; then expire "$name" && [ ! -e unreadable ] || fault failed "$name"
  elif is_damaged; then fault damaged "$name"
  else fault failed "$name"
  fi
done
[ ! -s __FAULTS_FILE__ ]
