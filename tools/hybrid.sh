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

# npm runs no install scripts, or lacks that Node for this machine.
sh "$package/tools/scripts/nodeVersion.sh"
exec node "$package/start.js" cli/main.ts "$@"
