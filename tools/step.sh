#!/usr/bin/env bash
# step.sh <log> <description> <command to run after a failure> <command…>
#
# Runs one step of a make target. Prints its description and duration, and writes its output to
# .tools/log/<log>.log. After a failure, prints the end of the output. A long step prints a line every
# PROGRESS_SECONDS seconds (default: 30; 0 disables it).
set -u
name=$1 doing=$2 next=$3
shift 3

export LC_ALL=C
mkdir -p .tools/log
log=.tools/log/$name.log
start=$EPOCHREALTIME
printf '%s …\n' "$doing"
doing=${doing% (*}

# Ends when its input is closed, so it also ends if this script is killed.
show_progress() {
  while read -r -t "${PROGRESS_SECONDS:-30}"; (($? > 128)); do
    printf '%s: running for %s s …\n' "$doing" "$SECONDS"
  done
}
exec {progress}> >(show_progress)
progress_pid=$!
"$@" >"$log" 2>&1 </dev/null {progress}>&-
code=$?
exec {progress}>&-
wait "$progress_pid"

seconds=$(printf '%.1f s' "$(((${EPOCHREALTIME/./} - ${start/./}) / 100000))e-1")
if ((code == 0)); then
  printf '%s: %s\n' "$doing" "$seconds"
else
  tail -n 40 "$log"
  printf '%s: failed after %s\n  log:  %s\n  next: %s\n' "$doing" "$seconds" "$log" "$next"
fi >&$((code == 0 ? 1 : 2))
exit "$code"
