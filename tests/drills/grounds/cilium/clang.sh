#!/usr/bin/env bash
# The agents' compiler. It compiles each preprocessed source once, for all nodes and runs. The agent cancels a compilation
# when the CNI plugin has waited for 90 seconds; on a busy machine, it must still finish.
set -eu -o pipefail
[[ " $* " == *" -c "*" -o - "* ]] || exec clang-19 "$@"
objects=$(dirname "$(realpath "$0")")/../../../.tools/cilium/objects
mkdir -p "$objects"
key=$({
  clang-19 --version
  printf '%s\n' "$@" | grep -v '^-I'
  clang-19 "$@" -E -P
} | sha256sum)
object=$objects/${key%% *}
setsid --wait flock "$object.lock" \
  sh -c '[ -e "$0" ] || { clang-19 "$@" >"$0.new" && mv "$0.new" "$0"; }' "$object" "$@" >"$object.log" 2>&1 || cat "$object.log" >&2
cat "$object"
