#!/usr/bin/env bash
# Checks format, lint and types in parallel. A failure does not stop the other checks. The names of failed checks
# are added to .tools/log/failed-checks. The format check skips unchanged files. Lint checks all files, because a
# change in one file can break a rule in another one.
set -u
mkdir -p .tools/log
checks=()
check() {
  {
    tools/scripts/step.sh "$@" || {
      echo "$1" >>.tools/log/failed-checks
      exit 1
    }
  } &
  checks+=($!)
}

# The rules need the types of all files, so the linter also reports the errors of the compiler.
check lint "checking lint and types" "npx oxlint --type-check --fix" oxlint --type-check
check texts "checking pages, messages and scripts" "node tools/scripts/lintTexts.js" node tools/scripts/lintTexts.js
check format "checking the format" "npx prettier --write ." prettier --check --log-level warn \
  --cache --cache-strategy content --cache-location .tools/cache/prettier .
# The linter ignores the owner's code.
[[ ! -d custom ]] ||
  check types "checking the types of custom/" "npx tsc --noEmit" tsc --noEmit --incremental --tsBuildInfoFile .tools/cache/tsc.json

code=0
for pid in "${checks[@]}"; do wait "$pid" || code=1; done
exit "$code"
