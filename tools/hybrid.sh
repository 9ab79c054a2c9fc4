#!/usr/bin/env sh
# The command `hybrid` of the package. It prefers the Node that npm has installed with the package: the one on PATH may be too old.
set -eu
package=$(dirname "$(dirname "$(readlink -f "$0")")")

directory=$package
while :; do
  bin=$directory/node_modules/node/bin
  # Pulumi starts the program and the policy pack with the Node on PATH.
  [ ! -x "$bin/node" ] || PATH=$bin:$PATH exec "$bin/node" "$package/start.js" cli/main.ts "$@"
  [ "$directory" != / ] || break
  directory=$(dirname "$directory")
done

# The simulation needs node:sqlite.
version=$(node --version 2>/dev/null) || version=none
case $version in
none | v?.* | v1?.* | v2[01].* | v22.?.* | v22.1[0-2].* | v23.[0-3].*)
  echo "node: expected version 22.13 or newer, got $version." \
    "Fix: install Node.js 24, or run 'npm rebuild node --ignore-scripts=false' to get it for this project" >&2
  exit 1
  ;;
esac
exec node "$package/start.js" cli/main.ts "$@"
