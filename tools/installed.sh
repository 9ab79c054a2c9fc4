#!/usr/bin/env bash
# installed.sh pulumi|talosctl <pinned version>
#
# Prints the path of a compatible tool that the user has installed, or nothing.
set -u
tool=$1 pinned=$2

# Whether a version is the pinned one or newer.
is_current() { printf '%s\n%s\n' "$pinned" "$1" | sort --version-sort --check=silent; }

# A machine config is valid for one minor version of Talos. Older patch releases lack options of `make upgrade`.
is_compatible_talosctl() {
  [[ $("$1" version --client 2>/dev/null) =~ v(${pinned%.*}\.[0-9]+) ]] && is_current "${BASH_REMATCH[1]}"
}

# make would take the link that an earlier run has made to an incompatible talosctl for up to date.
if [[ $tool == talosctl ]]; then
  for link in .tools/bin/{talosctl,talos-config}; do
    if [[ -L $link && $(readlink "$link") == */talosctl ]] && ! is_compatible_talosctl "$link"; then rm -f "$link"; fi
  done
fi

# Ignore the tools that this project installed.
elsewhere=:$PATH:
elsewhere=${elsewhere//:"$PWD/.tools/bin":/:}
elsewhere=${elsewhere#:}
path=$(PATH=${elsewhere%:} command -v "$tool") || exit 0

case $tool in
  pulumi)
    # The engine needs the language host in the same directory. Newer versions support older SDKs.
    [[ -x $(dirname "$(readlink -f "$path")")/pulumi-language-nodejs ]] || exit 0
    version=$(PULUMI_SKIP_UPDATE_CHECK=true "$path" version 2>/dev/null) || exit 0
    is_current "${version#v}" || exit 0
    ;;
  talosctl) is_compatible_talosctl "$path" || exit 0 ;;
esac
printf '%s\n' "$path"
