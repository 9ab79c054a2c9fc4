#!/usr/bin/env bash
# packages.sh program|lab|clusters|talos|talos-cluster|official
#
# Installs the Debian packages that a group of tests needs. Without root, it prints the command. Drills without
# their packages are skipped with a message.
set -u
group=$1
export PATH=$PATH:/usr/sbin:/sbin
missing=()
need() { # need <package> <command or file …>: adds the package if one of them is missing
  local package=$1 one
  shift
  for one in "$@"; do
    [[ -e $one ]] || command -v "$one" >/dev/null || {
      missing+=("$package")
      return
    }
  done
}
if [[ $group == official ]]; then
  [[ -e /dev/kvm ]] || {
    echo "/dev/kvm: missing, so the drill 'official' cannot run, and no package is installed"
    exit 0
  }
  need ovmf /usr/share/OVMF/OVMF_CODE_4M.fd
  need rootlesskit rootlesskit
  need slirp4netns slirp4netns
else
  need age age age-keygen
  need busybox busybox
  need bzip2 bzip2
  need curl curl
  need jq jq
  need rclone rclone
  need rsync rsync
  need python3 python3
  need pyflakes3 pyflakes3
  need shellcheck shellcheck
  need zsh zsh
  need fish fish
fi
if [[ $group == lab || $group == clusters ]]; then
  need iproute2 ip
  need nftables nft
  need iputils-ping ping
  need mariadb-server mariadbd mariadb-install-db
  need mariadb-client mariadb mariadb-dump
  need mariadb-backup mariadb-backup
  need galera-4 /usr/lib/galera/libgalera_smm.so
  need socat socat
  need openssl openssl
  need pdns-server pdns_server pdnsutil
  need pdns-backend-mysql /usr/share/pdns-backend-mysql/schema/schema.mysql.sql
  need pdns-backend-sqlite3 /usr/share/pdns-backend-sqlite3/schema/schema.sqlite3.sql
  need bind9-dnsutils dig delv nsupdate
  need nginx nginx
  need caddy caddy
  need libnginx-mod-http-js /usr/lib/nginx/modules/ngx_http_js_module.so
  need python3-pip pip3
  need docker-registry docker-registry
  need containerd containerd ctr
  need prometheus promtool
  need prometheus-alertmanager amtool
fi
if [[ $group == clusters ]]; then
  need chromium chromium
  need faketime faketime
  need clang-19 clang-19
  need iptables iptables
  need ipset ipset
  need xfsprogs mkfs.xfs xfs_io
  need bpftool bpftool
  need wireguard-tools wg wg-quick
  need zbar-tools zbarimg
  need libnginx-mod-stream /usr/lib/nginx/modules/ngx_stream_module.so
  need dnsmasq-base dnsmasq
fi
if [[ $group == talos || $group == official ]]; then
  need iproute2 ip
  need dnsmasq-base dnsmasq
  need nftables nft
  need qemu-system-x86 qemu-system-x86_64
fi
if [[ $group == talos ]]; then
  need fdisk sfdisk
  need genisoimage genisoimage
  need squashfs-tools mksquashfs
  need kmod depmod modprobe
  need xz-utils xz
  need e2fsprogs mkfs.ext4
fi
if [[ $group == talos-cluster ]]; then
  need iproute2 ip
  need nftables nft
  need iputils-ping ping
  need socat socat
fi
((${#missing[@]} == 0)) && exit 0

# The drills start their own servers, so the packages must not start any. An existing policy is kept.
policy=/usr/sbin/policy-rc.d
forbid_services() {
  [[ -e $policy ]] && return
  printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod 755 "$policy" && trap 'rm -f "$policy"' EXIT
}

install="apt-get install -y --no-install-recommends ${missing[*]}"
if ((EUID == 0)) && command -v apt-get >/dev/null; then
  export DEBIAN_FRONTEND=noninteractive
  forbid_services
  # After sudo, the user could not write to a `.tools` that root has created.
  [[ -z ${SUDO_UID:-} || -d .tools/log ]] || install -d -o "$SUDO_UID" -g "${SUDO_GID:-0}" .tools .tools/log
  tools/scripts/step.sh packages "installing ${missing[*]}" "make test" \
    bash -c "$install || { apt-get update && $install; }" && exit 0
fi
echo "missing packages: ${missing[*]}. Tests that need them fail or are skipped. Fix, as root: $install"
