# Arguments: a mount point, the directory of a share in it, and its links. They lead to the directory only while the
# mount point has a disk that can be read. The last line of the log then has its use, because a kubelet measures no hostPath.

mount_point=$1 directory=$2
shift 2
links=$*
state=
reported=
# A link is never removed: containerd would create a directory in its place.
point_to() {
  [ "$state" != "$1" ] || return 0
  for link in $links; do ln -sfn "$1" "$link" || exit; done
  state=$1
  reported=
  echo "$2"
}
is_mounted() {
  device=$(stat -c %d "$mount_point" 2>/dev/null) && [ "$device" != "$(stat -c %d "${mount_point%/*}")" ]
}
report_use() {
  use=$(stat -f -c '%S %b %f %a' "$directory" |
    awk '{ printf "%.0f MiB used, %.0f MiB free", ($2 - $3) * $1 / 1048576, $4 * $1 / 1048576 }')
  [ "$use" = "$reported" ] || echo "${use:-its use is unknown}"
  reported=$use
}
trap 'point_to missing "stopped"; exit' TERM
while :; do
  if is_mounted && mkdir -p "$directory" && ls "$directory" >/dev/null; then
    # As mkdir and each mount of Talos leave it. The kubelet gives this mode to the directories that it creates in it.
    [ "$(stat -c %u:%a "$directory")" != 0:755 ] || chmod 777 "$directory" 2>/dev/null
    point_to "$directory" "$directory is available"
    report_use
  else
    point_to missing "$mount_point has no disk that can be read, so no pod with this share starts"
  fi
  sleep 5 &
  wait $!
done
