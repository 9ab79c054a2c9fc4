#!/usr/bin/env bash
# Checks the types of the program, the policy pack and custom/ before a preview. The check takes longer than
# the preview, so it skips sources that are as they were cloned, or that have passed it.
set -eu
sources=(index.ts api.ts program.ts base catalog components config migrations platform policies sdks package-lock.json tsconfig.json tools/scripts/tsconfig.program.json)
passed=.tools/cache/program-types

local_changes() {
  git --no-optional-locks status --porcelain --untracked-files=normal -- "${sources[@]}" &&
    git rev-list -1 HEAD --not --remotes -- "${sources[@]}"
}

if [[ -e custom/index.ts ]]; then
  sources+=(custom/)
elif changes=$(local_changes 2>/dev/null) && [[ -z $changes ]]; then
  exit 0
fi

checksums=$(find "${sources[@]}" -name node_modules -prune -o \
  -type f \( -name '*.ts' -o -name '*.json' \) -exec cksum {} + | sort)
[[ -f $passed && $(<"$passed") == "$checksums" ]] && exit 0

mkdir -p .tools/cache
# Standard output of a preview can be JSON for another program.
tools/scripts/step.sh program-types "checking types (once after each change of the code)" \
  "correct these errors, or add --skip-types to skip the check" tsc --project tools/scripts/tsconfig.program.json >&2
echo "$checksums" >"$passed"
