#!/usr/bin/env bash
# condaForge.sh <tool> <version> <target>
#
# Installs the conda-forge package of a tool. Fails without micromamba.
set -eu
tool=$1 version=$2 target=$3
command -v micromamba >/dev/null

prefix=$PWD/.tools/$tool
trap 'rm -rf "$prefix"' EXIT
trap 'exit 130' INT TERM
tools/step.sh "$tool-package" "installing $tool $version from conda-forge instead of building it" \
  "it is built from source now" \
  micromamba create --yes --prefix "$prefix" --override-channels --channel conda-forge "$tool=$version"
mkdir -p "${target%/*}"
# A copy, because make compares its time with that of the pinned version.
cp "$prefix/bin/$tool" "$target.new"
mv "$target.new" "$target"
