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
SECONDS=0
printf '%s …\n' "$doing"
doing=${doing% (*}

# Also ends if this script is killed.
show_progress() {
  local interval=${PROGRESS_SECONDS:-30} ticks=0
  while ((interval > 0)) && sleep 1 >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
    ((++ticks % interval)) || printf '%s: running for %s s …\n' "$doing" "$SECONDS"
  done
}
show_progress &
progress=$!
"$@" >"$log" 2>&1 </dev/null
code=$?
{ kill "$progress" && wait "$progress"; } 2>/dev/null

seconds="$SECONDS s"
if ((code == 0)); then
  printf '%s: %s\n' "$doing" "$seconds"
else
  tail -n 40 "$log"
  printf '%s: failed after %s\n  log:  %s\n  next: %s\n' "$doing" "$seconds" "$log" "$next"
fi >&$((code == 0 ? 1 : 2))
exit "$code"
