# Runs restic for as long as data moves. `watchedBackups` of client.ts has the values. The image of a database has
# only dash, and no awk that prints each line at once.
#
# watched <program> <arguments>: has its input, output and exit code, without the names of the files in progress.
#   It ends the program after STALL_SECONDS without movement. At SIGTERM, it ends the program and then the script.
# follow <pid>: copies the output, and looks for movement at each line `tick`. Movement is a change of the counters in
#   restic's line of progress, or a MiB that the process has read or written: on a slow line, the counters advance only
#   with each complete pack.

follow() {
  local line idle=0 counters= seen= got=0 put=0 before=0
  while IFS= read -r line; do
    case $line in
      tick) ;;
      /*) continue ;;
      *) printf '%s\n' "$line" ;;
    esac
    case $line in
      \[*) line=${line#*] } && line=${line#*%  } && counters=${line% ETA *} ;;
      "repo already locked"*) idle=-__LOCK_SECONDS__ ;;
    esac
    [ "$line" = tick ] || continue
    { read -r _ got && read -r _ put; } 2>/dev/null <"/proc/$1/io" || true
    if [ $idle -ge "$limit" ]; then [ $idle -lt $((limit + 8 * pause)) ] || kill -KILL "$1"
    elif [ "$counters" != "$seen" ] || [ $((got + put - before)) -ge 1048576 ]; then
      seen=$counters before=$((got + put))
      [ $idle -lt 0 ] && [ -z "$counters" ] || idle=0
      continue
    elif [ $((idle + pause)) -ge "$limit" ]; then kill "$1"
    fi 2>/dev/null || true
    idle=$((idle + pause))
  done
  [ $idle -lt "$limit" ]
}
watched() {
  local limit="${STALL_SECONDS:-__STALL_SECONDS__}" pause pipe pid follower ticker code=0 ends=
  pause=$((limit < 60 ? 1 : 10)) pipe=$(mktemp -u)
  mkfifo "$pipe" || return
  { env RESTIC_PROGRESS_FPS="${RESTIC_PROGRESS_FPS:-0.1}" "$@" <&3 >"$pipe" & } 3<&0
  pid=$!
  follow $pid <"$pipe" &
  follower=$!
  while sleep $pause >/dev/null 2>&1; do echo tick; done >"$pipe" &
  ticker=$!
  trap 'ends=1; kill $pid' TERM
  wait $pid || code=$?
  [ -z "$ends" ] || { wait $pid || true; }
  trap - TERM
  kill $ticker || true
  wait $follower || [ $code = 0 ] || {
    echo "No data has moved for $((limit / 60)) minutes. Fix: check the line and the disk; 'hybrid doctor' checks the bucket. The next run continues"
    code=1
  }
  rm "$pipe"
  [ -z "$ends" ] || exit 143
  return $code
}
# A slow line takes longer than restic's five minutes to empty the buffers of a connection.
restic() {
  if [ "$1" = backup ]; then watched restic --stuck-request-timeout 30m "$@"; else command restic "$@"; fi
}
