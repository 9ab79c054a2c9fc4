#!/usr/bin/env bash
# restic.sh <directory>/bin/restic
#
# Provides restic 0.17 or newer for the drill of volume backups; Debian 12 has 0.14. Without it, the drill is
# skipped with a message.
set -u
target=$1
if restic restore --help 2>/dev/null | grep -q -e --overwrite; then
  mkdir -p "${target%/*}" && ln -sf "$(command -v restic)" "$target"
elif command -v micromamba >/dev/null; then
  tools/scripts/step.sh restic "installing restic" "make setup" \
    micromamba create --yes --prefix "$PWD/${target%/bin/*}" --override-channels --channel conda-forge 'restic>=0.18'
else
  echo "restic: missing, so the drill 'volumes' is skipped. Fix: install restic 0.17 or newer"
fi
