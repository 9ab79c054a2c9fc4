/* The shell scripts of the job. Their working directory is `$HOME`, and the file `$TARGETS` has one host name a line. */

/** Downloads the templates, and writes a hosts file that leads each target to `$GATEWAY`, whatever its DNS record says. */
export const prepareScript = String.raw`set -eu
{
  echo "127.0.0.1 localhost"
  sed "s/^/$GATEWAY /" "$TARGETS"
} >hosts
if ! wget -q -T 60 -O templates.tar.gz "$TEMPLATES_URL"; then
  echo "cannot download $TEMPLATES_URL. Fix: check hybrid:scan.templates, and the way to the internet" >&2
  exit 1
fi
mkdir nuclei-templates
tar -xzf templates.tar.gz -C nuclei-templates --strip-components=1
rm templates.tar.gz
`;

/** Runs Nuclei with its own arguments. Nuclei itself succeeds with findings, and with targets that never answer. */
export const scanScript = String.raw`set -eu
fail() {
  echo "scan failed: $1" >&2
  exit 1
}
if [ ! -s "$TARGETS" ]; then
  echo "the Gateway has no route to scan"
  exit
fi
sed "s|.*|$SCHEME://&|" "$TARGETS" >urls
# Nuclei finds nothing behind a Gateway that denies its pod, and reports no error.
gets_through() {
  while read -r url; do
    status=$(timeout 20 wget -S --no-check-certificate --spider "$url/" 2>&1 </dev/null | grep -m 1 '^ *HTTP/' || true)
    case $status in *" 403"*) ;; *) return 0 ;; esac
  done <urls
  return 1
}
gets_through || fail "each host name answers 403"
# Without them, Nuclei waits for public resolvers.
sed -n 's/^nameserver *\([0-9.]*\)$/\1/p' /etc/resolv.conf >resolvers
# It lists the templates that are known for false findings.
mkdir -p "$NUCLEI_CONFIG_DIR"
cp nuclei-templates/.nuclei-ignore "$NUCLEI_CONFIG_DIR" || true

: >findings
# Its output can contain the secrets that a template has found.
{ nuclei -list urls -resolvers resolvers -templates "$HOME/nuclei-templates" -output findings "$@" 2>&1 >/dev/null ||
  echo $? >code; } | tee log

cut -d ' ' -f 1-4 findings
[ ! -s findings ] || fail "$(grep -c . findings) findings"
grep -q 'Templates loaded for current scan: [1-9]' log || fail "no template was loaded"
[ ! -e code ] || fail "Nuclei ended with code $(cat code)"
while read -r host; do
  ! grep -qF -e "Skipped $host:$PORT from" -e "Skipped $host from" log || fail "$host does not answer"
done <"$TARGETS"
echo "no findings"
`;
