#!/usr/bin/env bash
# container.sh <absolute directory>
#
# Assembles the root directory `container` of a node in container mode in the directory.
set -euo pipefail
target=$1
module=$PWD/tools/go/talos-node packages=$PWD/.tools/talos-node/container-packages
work=$target/container.partial
rm -rf "$work" "$target/container"
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
umask 022
mkdir -p "$work/usr/bin"

cd "$work"
# Talos searches only /usr/bin. Debian's link to runc there would replace the program.
ln -s bin usr/sbin
tar -xf "$packages/root/layer.tar" --keep-directory-symlink --exclude={./etc,./var,gconv,./usr/bin/runc}
source "$module/skeleton.sh"
cp "$hack/containerd.toml" etc/containerd/config.toml
cp "$hack/cri-containerd.toml" etc/cri/containerd.toml
cp "$hack/cri-plugin.part" etc/cri/conf.d/00-base.part
# This file selects the mode. A container runtime would write the other.
touch usr/etc/in-container etc/hostname
mkdir -p usr/{lib/modules,local/bin}
rmdir opt/cni/bin
ln -s /usr/lib/cni opt/cni/bin
ln -s busybox usr/bin/sh
ln -s xtables-nft-multi usr/bin/iptables
ln -s xtables-nft-multi usr/bin/ip6tables
mv usr/bin/runc usr/libexec/runc
cp "$module/runc.sh" usr/bin/runc
# The node's root is another user than the owner of these files.
chmod -R u+w,a+rX .
mv "$work" "$target/container"
