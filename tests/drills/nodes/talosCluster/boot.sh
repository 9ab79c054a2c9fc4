# shellcheck shell=sh
# Continues tests/drills/grounds/realNode/mounts.sh, with the mounts that `talosctl cluster create` gives a container.

mount --bind /system/state /mnt
mount -t tmpfs tmpfs /tmp
mount -t tmpfs -o mode=755 tmpfs /system
mkdir /system/state
mount --bind /mnt /system/state
umount /mnt
mount --bind /var/libexec /usr/libexec/kubernetes
for directory in /var /etc/cni /etc/kubernetes /opt; do mount --bind $directory $directory; done
mount -o remount,bind,ro /
# KubeSpan's link. Talos configures it through a socket, which wireguard-go creates in /var/run/wireguard.
mkdir /dev/net /system/wireguard-sock
ln -s /tun /dev/net/tun
unshare --mount sh -ec 'mount -t tmpfs tmpfs /var; mkdir /var/run
  ln -s /system/wireguard-sock /var/run/wireguard; /usr/local/bin/wireguard-go kubespan' >&2
echo started
exec /sbin/init >>/var/console.log 2>&1
