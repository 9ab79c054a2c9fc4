#!/usr/bin/env bash
# goBuild.sh <module directory> <absolute target> <arguments of go build …>
#
# Builds a tool from its Go module. If the module has a trim.sh, that script first removes unused code from
# temporary copies of some packages.
set -eu
module=$(CDPATH= cd "$1" && pwd) target=$2
shift 2
source "$(dirname "$0")/goFlags.sh"
export GOGC=400
cd "$module"
exec 9<.

# copy_package <module path> <directory in the module>: builds with a writable copy of one package, and sets
# `package` to its directory. The rest of the module is linked to Go's cache, because a full copy takes seconds.
copy_package() {
  local original part
  go -C "$module" mod download "$1"
  original=$(go -C "$module" list -m -f '{{.Dir}}' "$1")
  package=$1
  for part in ${2//\// }; do
    if [[ -L $package || ! -e $package ]]; then
      rm -f "$package"
      mkdir -p "$package"
      ln -s "${original:?}"/* "$package"
    fi
    original+=/$part package+=/$part
  done
  rm "$package"
  cp -R "$original" "$package"
  chmod -R u+w "$package"
  go mod edit -replace "$1=./$1"
}

if [[ -e trim.sh ]]; then
  work=$(mktemp -d)
  trap 'chmod -R u+w "$work"; rm -rf "$work"' EXIT
  trap 'exit 130' INT TERM HUP
  cp -R . "$work"
  # The module may be read-only.
  chmod -R u+w "$work"
  cd "$work"
  source ./trim.sh
fi

# Downloads run at any time. Builds of one module take turns, or each would compile the same packages.
go list -deps -tags "$GO_TAGS" "$@" >/dev/null
if command -v flock >/dev/null; then flock 9; fi
go build -trimpath -tags "$GO_TAGS" -o "$target.new" "$@"
# Replace the file atomically: the tool may be running.
mv "$target.new" "$target"
