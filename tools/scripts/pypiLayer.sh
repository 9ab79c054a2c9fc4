#!/usr/bin/env bash
# pypiLayer.sh <directory> pypi python=<version> <requirement…>
#
# As imageLayer.sh, for packages of PyPI. They are in /opt/conda, with the Python of conda-forge.
# `without=<name>,…` before the requirements leaves out these direct dependencies of the first one, and of its extra.
set -euo pipefail
target=$1 python=$3
shift 3
mkdir -p "${target%/*}"
exec 9>"$target.lock"
flock 9
[[ ! -e $target ]] || exit 0

work=$target.partial
rm -rf "$work"
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
umask 022
prefix=$work/root/opt/conda
mkdir -p "$work/result"

tools/scripts/condaForge.sh "$prefix" /opt/conda "$python" pip
install=("$prefix/bin/python" -m pip install --disable-pip-version-check --root-user-action ignore --prefer-binary)
if [[ $1 == without=* ]]; then
  unwanted=${1#without=}
  extra=$(sed -nE 's/.*\[(.+)\].*/\1/p' <<<"$2")
  "${install[@]}" --no-deps "$2"
  "$prefix/bin/python" -c 'import importlib.metadata as m, sys; print(*m.requires(sys.argv[1]), sep="\n")' "${2%%[^[:alnum:]._-]*}" |
    sed -E "s/extra == ['\"]${extra}['\"]/python_version >= '3'/" |
    grep -Ev "^(${unwanted//,/|})[^a-z0-9_-]" >"$work/requirements.txt"
  set -- --no-warn-conflicts --requirement "$work/requirements.txt" "${@:3}"
fi
"${install[@]}" "$@"
# pip has written the present path of Python into each command.
grep -rlIF "$prefix" "$prefix/bin" | xargs -r sed -i "s|$prefix|/opt/conda|g"

tar -c -C "$work/root" --owner 0 --group 0 --numeric-owner . | tee "$work/result/layer.tar" |
  sha256sum | cut -d ' ' -f 1 >"$work/result/sha256"
mv "$work/result" "$target"
