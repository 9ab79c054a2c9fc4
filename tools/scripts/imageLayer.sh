#!/usr/bin/env bash
# imageLayer.sh <directory> debian|conda <package…>
#
# Unpacks packages with their dependencies into <directory>/layer.tar, and writes its checksum to
# <directory>/sha256. It installs nothing, and runs no script of a Debian package. Packages of conda-forge are
# in /opt/conda.
set -euo pipefail
target=$1 source=$2
shift 2
mkdir -p "${target%/*}"
exec 9>"$target.lock"
flock 9
[[ ! -e $target ]] || exit 0

work=$target.partial
rm -rf "$work"
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
umask 022
mkdir -p "$work"/{root,packages,result}

if [[ $source == conda ]]; then
  tools/scripts/condaForge.sh "$work/root/opt/conda" /opt/conda "$@"
else
  # Without a list of installed packages, apt selects every dependency.
  apt=(apt-get -o Dir::State::status=/dev/null -o "Dir::Cache::pkgcache=$work/index" -o Dir::Cache::srcpkgcache=)
  "${apt[@]}" install --simulate --no-install-recommends "$@" | tee "$work/plan"
  (cd "$work/packages" && awk '$1 == "Inst" { print $2 }' ../plan | xargs "${apt[@]}" download)
  for name in bin sbin lib lib64; do
    mkdir -p "$work/root/usr/$name" && ln -s "usr/$name" "$work/root/$name"
  done
  for package in "$work"/packages/*.deb; do
    # `dpkg -x` would replace the links above by directories.
    dpkg-deb --fsys-tarfile "$package" |
      tar -x -C "$work/root" --keep-directory-symlink --exclude=./usr/share/{doc,man,locale}
  done
fi

tar -c -C "$work/root" --owner 0 --group 0 --numeric-owner . | tee "$work/result/layer.tar" |
  sha256sum | cut -d ' ' -f 1 >"$work/result/sha256"
mv "$work/result" "$target"
