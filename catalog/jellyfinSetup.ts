/*
 * Jellyfin ignores `X-Forwarded-For` unless the sender is in `KnownProxies`. It then takes each visitor for a
 * client in the local network, who can restart it and start a password reset without a login. No variable sets
 * the list, and Jellyfin writes the file itself, so a script edits it before each start.
 */

/** Prints the file with the missing networks added. Exits with 3 if none is missing, and with 4 without a root. */
const addProxies = String.raw`
{ text = text $0 "\n" }
function replace(from, count, by) { printf "%s%s%s", substr(text, 1, from - 1), by, substr(text, from + count) }
END {
  # The text with spaces in place of its comments.
  plain = text
  while ((from = index(plain, "<!--")) && (to = index(substr(plain, from), "-->"))) {
    comment = substr(plain, from, to + 2)
    gsub(/./, " ", comment)
    plain = substr(plain, 1, from - 1) comment substr(plain, from + to + 2)
  }
  root = match(plain, "</NetworkConfiguration[ \t\r\n]*>")
  if (!root) exit 4
  last = match(plain, "</KnownProxies[ \t\r\n]*>")
  first = index(plain, "<KnownProxies")
  known = last ? substr(plain, first, last - first) : ""
  gsub(/[ \t\r\n]/, "", known)
  total = split(networks, wanted, " ")
  for (i = 1; i <= total; i++) {
    entry = "<string>" wanted[i] "</string>"
    if (!index(known, entry)) missing = missing entry
  }
  if (missing == "") exit 3
  list = "<KnownProxies>" missing "</KnownProxies>"
  if (last) replace(last, 0, missing)
  else if (match(plain, "<KnownProxies[^>]*/>")) replace(RSTART, RLENGTH, list)
  else replace(root, 0, list "\n")
}`;

/**
 * A script that adds networks to `KnownProxies`, and keeps all other settings. Jellyfin takes its defaults for
 * missing elements, and for a file that it cannot read. The image is Debian with dash and mawk.
 */
export const jellyfinSetup = (networks: readonly string[]): string => String.raw`set -eu
export LC_ALL=C
directory=${"$"}{JELLYFIN_CONFIG_DIR:-/config/config}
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
  awk -v networks='${networks.join(" ")}' '${addProxies}' >network.xml.new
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
echo "$directory/network.xml: KnownProxies now has ${networks.join(", ")}"`;
