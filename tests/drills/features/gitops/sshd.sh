#!/usr/bin/env bash
# sshd.sh .tools/bin/sshd
#
# Provides the SSH server of the drill. Debian's package is only unpacked: its installation would enable a service.
set -u
target=$1 directory=$PWD/.tools/sshd
mkdir -p "${target%/*}" "$directory"
unpack='cd "$1" && apt-get download openssh-server libwrap0 && for one in *.deb; do dpkg -x "$one" . && rm "$one"; done'
if [[ -x /usr/sbin/sshd ]]; then
  ln -sf /usr/sbin/sshd "$target"
elif command -v apt-get >/dev/null &&
  tools/scripts/step.sh sshd "unpacking the SSH server" "apt-get update && make setup" bash -c "$unpack" bash "$directory"; then
  printf '#!/usr/bin/env bash\nLD_LIBRARY_PATH=%q exec %q "$@"\n' \
    "$(dirname "$directory"/usr/lib/*/libwrap.so.0)" "$directory/usr/sbin/sshd" >"$target"
  chmod 755 "$target"
else
  echo "sshd: missing, so the drill 'gitops' cannot run. Fix: install OpenSSH's server"
fi
