#!/usr/bin/env sh
# Installs the Node of a clone. npm lacks many of its versions for macOS: then the one on PATH must do.
npm rebuild node --ignore-scripts=false
[ -x node_modules/node/bin/node ] || exec "$(dirname "$0")/nodeVersion.sh"
