#!/usr/bin/env bash
# condaForge.sh <directory> <its path at run time> <package…>
#
# Installs packages of conda-forge, and of no other channel, with their dependencies.
set -eu
exec micromamba create --yes --prefix "$1" --relocate-prefix "$2" --override-channels --channel conda-forge "${@:3}"
