# Stops restic and rclone after a failed request. `bucketGuard` of bucketFaults.ts has the values.

cat >watch.awk <<'END'__WATCH_PROGRAM__
END
unreadable() { [ -e unreadable ] || echo "$1" >unreadable; return __BUCKET_FAILED__; }
restic() {
  local status=0 pid
  [ ! -e unreadable ] || return __BUCKET_FAILED__
  [ -p restic.pipe ] || mkfifo restic.pipe
  : >restic.log
  env restic "$@" 2>restic.pipe &
  pid=$!
  awk -v pid=$pid -f watch.awk <restic.pipe >&2 || unreadable "the errors of restic were not read" || true
  wait $pid || status=$?
  [ ! -e unreadable ] || return __BUCKET_FAILED__
  return $status
}
# rclone only logs that it cannot read the time of a file, and takes the present.
rclone() {
  [ ! -e unreadable ] || return __BUCKET_FAILED__
  env rclone --timeout=20s --low-level-retries=3 "$@" 2>rclone.log && ! grep -q 'Failed to' rclone.log || unreadable "$(tail -n 1 rclone.log)"
}
is_damaged() {
  [ ! -e unreadable ] && grep -qE 'repository contains errors|config or key .* is damaged|invalid data returned' restic.log
}
report_bucket() {
  [ ! -e unreadable ] || echo "The bucket ${FOLDER_URL#s3:} has failed a request, which is no damage: $(cat unreadable)"
}
trap report_bucket EXIT
