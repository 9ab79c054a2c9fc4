#!/usr/bin/env bash
# requirements.sh [go]
#
# Lists all missing or outdated programs. Go is required only for tools that are built from source.
set -u
problems=()

if ! command -v node >/dev/null || ! command -v npm >/dev/null; then
  problems+=("Node.js 26 or newer with npm: not found")
elif (($(node --print 'process.versions.node.split(".")[0]') < 26)); then
  problems+=("Node.js 26 or newer: found $(node --version)")
fi

# In a module, an older Go downloads the version that the module requires, if possible.
if [[ ${1:-} != go ]]; then
  :
elif ! command -v go >/dev/null; then
  problems+=("Go 1.27 or newer: not found")
elif ! answer=$(cd tools/go/pulumi && go list -m 2>&1); then
  problems+=("Go 1.27 or newer: $answer")
fi

((${#problems[@]} == 0)) && exit 0
{
  echo "Missing programs in PATH:"
  printf '  %s\n' "${problems[@]}"
  echo "Fix: install them, then run the command again."
} >&2
exit 1
