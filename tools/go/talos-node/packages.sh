#!/usr/bin/env bash
# packages.sh <absolute directory> vm|container
#
# Unpacks the Debian packages of a node into the layer `root`, and for a VM also `kernel`. apt gets sources and lists of
# its own, so the machine's stay as they are.
set -euo pipefail
target=$1 mode=$2
suites=(trixie trixie-backports)
# Talos's settings of the CRI need containerd 2, which Debian 13 lacks.
[[ $mode == vm ]] || suites=(forky)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
mkdir -p "$work/lists/partial"

mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
: "${mirror:?apt has no list of Debian packages. Fix: run apt-get update, on Debian 12 or newer}"
for suite in "${suites[@]}"; do
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main"
done >"$work/sources.list"
export APT_CONFIG=$work/apt.conf
cat >"$APT_CONFIG" <<END
Dir::Etc::sourcelist "$work/sources.list";
Dir::Etc::sourceparts "/dev/null";
Dir::State::lists "$work/lists";
Dir::Cache "$work";
END
# The machine's hooks would update its own caches.
echo '#clear APT::Update;' >"$work/hooks.conf"
apt-get -c "$work/hooks.conf" update --error-on=any

rm -rf "$target"
if [[ $mode == container ]]; then
  tools/scripts/imageLayer.sh "$target/root" debian age busybox-static catatonit containerd containernetworking-plugins \
    coreutils iptables jq mount nftables runc util-linux
  exit
fi
tools/scripts/imageLayer.sh "$target/root" debian busybox-static containerd cryptsetup-bin iptables kmod lvm2 runc udev xfsprogs
# Talos mounts files into /etc in a way that needs Linux 6.15.
echo 'APT::Default-Release "trixie-backports";' >>"$APT_CONFIG"
tools/scripts/imageLayer.sh "$target/kernel" debian linux-image-cloud-amd64
