#!/usr/bin/env bash
# release.sh <tool> <version> <target> -- <build command …>
#
# Installs the official release of a tool as <target>, after a check of its published checksum. Runs the build
# command if the release cannot be downloaded. All checkouts share one cache of releases.
#
# RELEASE_MIRROR=<url>  downloads from <url>/<host>/<path> instead of https://<host>/<path>
# RELEASES=off          always runs the build command
set -u
tool=$1 version=$2 target=$3
shift 4
trap 'exit 130' INT TERM

cache=${XDG_CACHE_HOME:-$HOME/.cache}/hybrid/releases
# Hosts that did not respond. They are skipped for one hour, or until `make clean`.
unreachable=.tools/log/unreachable

case $(uname -s)-$(uname -m) in
  Linux-x86_64) arch=amd64 pulumi_arch=x64 ;;
  Linux-aarch64) arch=arm64 pulumi_arch=arm64 ;;
  *) arch= pulumi_arch= ;;
esac

# file: name of the release file; sums: its list of checksums; member: path of the tool in an archive.
member=
work=
case $tool in
  pulumi | pulumi-language-nodejs)
    release=github.com/pulumi/pulumi/releases/download/v$version
    file=pulumi-v$version-linux-$pulumi_arch.tar.gz sums=pulumi-$version-checksums.txt member=pulumi/$tool
    ;;
  talosctl)
    release=github.com/siderolabs/talos/releases/download/v$version
    file=talosctl-linux-$arch sums=sha256sum.txt
    ;;
  kube-* | kubectl)
    release=dl.k8s.io/v$version/bin/linux/$arch
    file=$tool sums=$tool.sha256
    ;;
  etcd | etcdctl | etcdutl)
    release=github.com/etcd-io/etcd/releases/download/v$version
    file=etcd-v$version-linux-$arch.tar.gz sums=SHA256SUMS member=${file%.tar.gz}/$tool
    ;;
  helm)
    release=get.helm.sh
    file=helm-v$version-linux-$arch.tar.gz sums=$file.sha256sum member=linux-$arch/helm
    ;;
  gateway-api)
    # The sources contain the CustomResourceDefinitions. The archive has no published checksum.
    release=github.com/kubernetes-sigs/gateway-api/archive/refs/tags
    file=v$version.tar.gz sums=
    ;;
  vault)
    release=releases.hashicorp.com/vault/$version
    file=vault_${version}_linux_$arch.zip sums=vault_${version}_SHA256SUMS member=vault
    ;;
  *)
    echo "release.sh: unknown tool '$tool'" >&2
    exit 2
    ;;
esac
host=${release%%/*}

build() {
  [[ -z $work ]] || rm -rf "$work"
  # Vault's build takes minutes.
  if [[ $tool == vault && ${RELEASES:-on} != off ]] && tools/condaForge.sh "$tool" "$version" "$target"; then
    exit 0
  fi
  tools/requirements.sh go || exit 1
  exec "$@"
}

# Prints the reason once for all tools, and records the host so that it is skipped.
build_without() { # build_without <host or program> <reason> <build command …>
  mkdir -p "${unreachable%/*}"
  # Of two parallel downloads, only one can create the file.
  (set -o noclobber && : >"$unreachable") 2>/dev/null && echo "$2: building tools from their Go modules instead"
  echo "$1" >>"$unreachable"
  build "${@:3}"
}

[[ ${RELEASES:-on} != off ]] || build "$@"
if [[ -n $(find "$unreachable" -mmin -60 2>/dev/null) ]]; then
  ! grep -qxF -e "$host" -e curl "$unreachable" || build "$@"
else
  find "$unreachable" ! -mmin -60 -delete 2>/dev/null
fi
[[ -n $arch ]] || build_without "$host" "$(uname -sm): releases are downloaded only for Linux on x86-64 and Arm64" "$@"
command -v curl >/dev/null || build_without curl "curl: not found" "$@"
[[ $file != *.zip ]] || command -v unzip >/dev/null || {
  echo "unzip: not found, so the release of $tool is not used"
  build "$@"
}

kept=$cache/$release/$file
mkdir -p "${kept%/*}" "${target%/*}"
work=$(mktemp -d "$cache/.new-XXXXXX") || exit 1
trap 'rm -rf "$work"' EXIT

download() { # download <file name of the release> <destination> <seconds without data>
  local url=https://$release/$1
  [[ -z ${RELEASE_MIRROR:-} ]] || url=${RELEASE_MIRROR%/}/${url#https://}
  # Stop a stalled transfer, but not a slow one.
  curl --fail --silent --show-error --location --connect-timeout 5 --speed-limit 1 --speed-time "$3" \
    --write-out '%{http_code}' --output "$2" "$url" >"$work/status" 2>"$work/error"
}

# A list contains checksums with file names, or one checksum alone.
published_sum() {
  awk -v file="$file" 'NF == 1 || $2 == file || $2 == "*" file || $2 == "./" file { print $1; exit }' "$1"
}

# The checksum of the Gateway API's manifests in an archive, as chart.js computes it.
manifests_sum() (
  export LC_ALL=C
  mkdir "$work/sources" && tar -xzf "$1" -C "$work/sources" --strip-components=1
  cat "$work"/sources/config/crd/standard/*.yaml | sha256sum
) 2>/dev/null

if [[ ! -e $kept ]]; then
  SECONDS=0
  printf 'downloading %s %s …\n' "$tool" "$version"
  { [[ -z $sums ]] || download "$sums" "$work/sums" 10; } && download "$file" "$work/$file" 20 || {
    reason="https://$release/$file: $(tail -n 1 "$work/error")"
    # The host responds, but the file does not exist.
    if [[ $(<"$work/status") == 404 ]]; then
      echo "$reason: building $tool from its Go module instead"
      build "$@"
    fi
    build_without "$host" "$reason" "$@"
  }
  if [[ $tool == gateway-api ]]; then
    problem="the SHA-256 of its manifests is not the pinned one"
    fix="after a change of version, write the new checksum to tools/gateway-api/manifests.sha256. Otherwise, run the command again"
    found=$(manifests_sum "$work/$file") expected=$(<tools/gateway-api/manifests.sha256)
  else
    problem="its SHA-256 is not the published one"
    fix="run the command again"
    found=$(sha256sum "$work/$file") expected=$(published_sum "$work/sums")
  fi
  if [[ ${found%% *} != "$expected" ]]; then
    echo "https://$release/$file: $problem, got ${found%% *}, expected ${expected:-one in $sums}." \
      "Fix: $fix. If the error persists, build from source with RELEASES=off" >&2
    exit 1
  fi
  mv "$work/$file" "$kept"
  printf 'downloading %s %s: %s s\n' "$tool" "$version" "$SECONDS"
fi

case $file in
  v"$version".tar.gz)
    rm -rf "$target"
    mkdir -p "$work/tool" && tar -xzf "$kept" -C "$work/tool" --strip-components=1
    ;;
  *.tar.gz) tar -xzOf "$kept" "$member" >"$work/tool" ;;
  *.zip) unzip -p "$kept" "$member" >"$work/tool" ;;
  *) cp "$kept" "$work/tool" ;;
esac || {
  rm -f "$kept"
  echo "$kept: cannot be unpacked. Fix: run the command again" >&2
  exit 1
}
chmod 755 "$work/tool"
# Replace the file atomically: the tool may be running.
mv "$work/tool" "$target.new" && mv "$target.new" "$target"
