#!/usr/bin/env bash
# image.sh <absolute directory>
#
# Assembles `vmlinuz`, `initramfs` and `busybox` in the directory.
set -euo pipefail
target=$1
export PATH=$PATH:/usr/sbin:/sbin
module=$PWD/tools/go/talos-node packages=$PWD/.tools/talos-node/packages
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
umask 022
mkdir -p "$work"/{root/usr/bin,initramfs/{dev,proc,sys,root,modules}}

cd "$work/root"
# Talos searches only /usr/bin. Debian's link to runc there would replace the program.
ln -s bin usr/sbin
tar -xf "$packages/root/layer.tar" --keep-directory-symlink --exclude={./etc,./var,'python3*',gconv,hwdb.d,ctr,./usr/bin/runc}
tar -xf "$packages/kernel/layer.tar" ./usr/lib/modules
kernel=$(ls usr/lib/modules)
mv "usr/lib/modules/$kernel/vmlinuz" usr/bin/busybox "$target"
depmod --basedir . "$kernel"

source "$module/skeleton.sh"

# Debian's programs at the paths of Talos. Its containerd reads only version 2 of the configuration.
ln -s udevadm usr/bin/systemd-udevd
ln -sf kmod usr/bin/modprobe
ln -s xtables-nft-multi usr/bin/iptables
ln -s lts_6.12.conf usr/share/xfsprogs/mkfs/lts_6.18.conf
find usr/lib/udev/rules.d -type f ! -name 55-dm.rules ! -name 95-dm-notify.rules -delete
# Talos 1.14 mounts its own files over these.
touch usr/lib/udev/{hwdb.bin,rules.d/99-talos.rules}
printf '%s\n' 'version = 2' 'disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]' >etc/containerd/config.toml
echo 'version = 2' | tee etc/cri/containerd.toml >etc/cri/conf.d/00-base.part

# Nothing is compressed, because the emulated processor would unpack it at each boot.
cd "$work/initramfs"
mksquashfs ../root rootfs.sqsh -all-root -no-xattrs -noI -noD -noF -no-progress
cp "$target/busybox" .
cp "$programs/init" talos
# Talos expects these drivers in its kernel.
modules=(loop squashfs overlay configfs virtio_{net,scsi,rng} sd_mod sr_mod isofs xfs br_netfilter nf_tables wireguard aesni_intel dm_crypt)
{
  echo '#!/busybox sh'
  modprobe --config /dev/null --dirname ../root --set-version "$kernel" --show-depends --all "${modules[@]}" |
    awk '$1 == "insmod" && !seen[$2]++ { print $2 }' | while read -r file; do
    module=modules/$(basename "$file" .xz)
    xz --decompress <"$file" >"$module"
    echo "/busybox insmod /$module"
  done
  echo 'exec /talos'
} >init
chmod +x init
find . | ./busybox cpio -o -H newc -R 0:0 >"$target/initramfs"
