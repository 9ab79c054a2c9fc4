# Edits network.xml before Jellyfin starts. `jellyfinSetup` of jellyfinSetup.ts has the values.

set -eu
export LC_ALL=C
directory=${JELLYFIN_CONFIG_DIR:-/config/config}
mkdir -p "$directory"
cd "$directory"
umask 077
trap 'rm -f network.xml.new' EXIT
as_utf8() {
  case $(od -An -N2 -tx1 network.xml) in
    *"ff fe" | *"fe ff") iconv -f UTF-16 -t UTF-8 network.xml | sed '1s/"[Uu][Tt][Ff]-16"/"utf-8"/' ;;
    *) cat network.xml ;;
  esac
}
add_proxies() {
  awk -v networks='__NETWORKS__' '__ADD_PROXIES__' >network.xml.new
}
status=4
if [ -s network.xml ]; then as_utf8 | add_proxies && status=0 || status=$?; fi
if [ "$status" = 3 ]; then exit 0; fi
if [ "$status" = 4 ]; then
  if [ -s network.xml ]; then
    echo "$directory/network.xml: no complete NetworkConfiguration. It is kept as network.xml.invalid." >&2
    cp network.xml network.xml.invalid
  fi
  printf '<NetworkConfiguration>\n</NetworkConfiguration>\n' | add_proxies
elif [ "$status" != 0 ]; then
  exit "$status"
fi
sync network.xml.new
mv -f network.xml.new network.xml
echo "$directory/network.xml: KnownProxies now has __PRINTED_NETWORKS__"
