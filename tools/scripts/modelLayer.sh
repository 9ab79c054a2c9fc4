#!/usr/bin/env bash
# modelLayer.sh <directory> model <repository> <commit> <file…>
#
# As imageLayer.sh, for files of a model of Hugging Face. They are in /model.
set -euo pipefail
target=$1 repository=$3 commit=$4
shift 4
mkdir -p "${target%/*}"
exec 9>"$target.lock"
flock 9
[[ ! -e $target ]] || exit 0

work=$target.partial
rm -rf "$work"
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
umask 022
mkdir -p "$work"/{root/model,result}

for file; do
  curl -fsSL --retry 3 -o "$work/root/model/$file" "${HF_ENDPOINT:-https://huggingface.co}/$repository/resolve/$commit/$file"
done

tar -c -C "$work/root" --owner 0 --group 0 --numeric-owner . | tee "$work/result/layer.tar" |
  sha256sum | cut -d ' ' -f 1 >"$work/result/sha256"
mv "$work/result" "$target"
