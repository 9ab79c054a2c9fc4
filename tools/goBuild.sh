#!/usr/bin/env bash
# goBuild.sh <module directory> <absolute target> <arguments of go build …>
#
# Builds a tool from its Go module.
set -eu
module=$1 target=$2
shift 2
export CGO_ENABLED=0 GOGC=400
cd "$module"

# Downloads run at any time. Builds of one module take turns, or each would compile the same packages.
go list -deps -tags "$GO_TAGS" "$@" >/dev/null
if command -v flock >/dev/null; then
  exec 9<.
  flock 9
fi
go build -trimpath -tags "$GO_TAGS" -o "$target.new" "$@"
# Replace the file atomically: the tool may be running.
mv "$target.new" "$target"
