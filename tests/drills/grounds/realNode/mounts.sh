#!/bin/sh
# mounts.sh <name> <address> <controllers of each cgroup hierarchy…>
#
# The start of a node's first process, in the node's root directory. Afterwards the node sees no file of the machine.
set -eu
# shellcheck disable=SC2034 # boot.sh continues this script, and reads the address.
name=$1 address=$2
shift 2

mount --rbind . "$PWD" && cd "$PWD"
mount -t proc proc proc
mount -t sysfs sysfs sys
mount -t tmpfs tmpfs sys/fs/cgroup
for controllers; do
  directory=${controllers#name=}
  mkdir "sys/fs/cgroup/$directory"
  [ "$directory" = "$controllers" ] || controllers=none,$controllers
  mount -t cgroup -o "$controllers" cgroup "sys/fs/cgroup/$directory"
done
mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=755 tmpfs dev
for device in null zero full random urandom tty; do
  touch "dev/$device" && mount --bind "/dev/$device" "dev/$device"
done
pivot_root . mnt
cd /
umount -l /mnt
mount --make-rshared /
busybox hostname "$name"
echo 1 >/proc/sys/net/ipv4/ip_forward
