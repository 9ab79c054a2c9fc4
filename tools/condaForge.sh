#!/usr/bin/env bash
# condaForge.sh <tool> <version> <target> -- <build command …>
#
# Installs the conda-forge package of a tool whose build takes long. Runs the build command without micromamba,
# with RELEASES=off, or if the installation fails.
set -u
tool=$1 version=$2 target=$3
shift 4

[[ ${RELEASES:-on} != off ]] && command -v micromamba >/dev/null &&
  tools/step.sh "$tool-package" "installing $tool $version from conda-forge" "it is built from source now" \
    micromamba create --yes --prefix "$PWD/.tools/$tool" --channel conda-forge "$tool=$version" ||
  exec "$@"
mkdir -p "${target%/*}"
# A copy, because make compares its time with that of the pinned version.
cp ".tools/$tool/bin/$tool" "$target.new" && mv "$target.new" "$target" && rm -rf ".tools/$tool"
