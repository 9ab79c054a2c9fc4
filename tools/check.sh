#!/usr/bin/env bash
# Checks format, lint and types in parallel. A failure does not stop the other checks. The names of failed checks
# are added to .tools/log/failed-checks. Format and types skip unchanged files. Lint checks all files, because a
# change in one file can break a rule in another one.
set -u
mkdir -p .tools/log
checks=()
check() {
  {
    tools/step.sh "$@" || {
      echo "$1" >>.tools/log/failed-checks
      exit 1
    }
  } &
  checks+=($!)
}

check lint "linting" "npx oxlint --fix" oxlint
check format "checking the format" "npx prettier --write ." prettier --check --log-level warn \
  --cache --cache-strategy content --cache-location .tools/cache/prettier .
check types "checking types" "npx tsc --noEmit" tsc --noEmit --incremental --tsBuildInfoFile .tools/cache/tsc.json

code=0
for pid in "${checks[@]}"; do wait "$pid" || code=1; done
exit "$code"
