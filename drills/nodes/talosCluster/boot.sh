# shellcheck shell=sh
# Continues drills/grounds/realNode/mounts.sh, with the mounts that `talosctl cluster create` gives a container.

mount --bind /system/state /mnt
mount -t tmpfs tmpfs /tmp
mount -t tmpfs -o mode=755 tmpfs /system
mkdir /system/state
mount --bind /mnt /system/state
umount /mnt
mount --bind /var/libexec /usr/libexec/kubernetes
for directory in /var /etc/cni /etc/kubernetes /opt; do mount --bind $directory $directory; done
mount -o remount,bind,ro /
echo started
exec /sbin/init >>/var/console.log 2>&1
