#!/usr/bin/env sh
# The manuals and workflows of earlier releases name this path.
exec "$(dirname "$0")/scripts/packages.sh" "$@"
