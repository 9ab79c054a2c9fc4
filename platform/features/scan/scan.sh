# Runs Nuclei with the script's arguments. Nuclei itself succeeds with findings, and with targets that never answer.
# The working directory is $HOME, and the file $TARGETS has one host name a line.

set -eu
if [ ! -s "$TARGETS" ]; then
  echo "the Gateway has no route to scan"
  exit
fi
cp "$TARGETS" answering
: >problems
: >findings
# Without them, Nuclei waits for public resolvers.
sed -n 's/^nameserver *\([0-9.]*\)$/\1/p' /etc/resolv.conf >resolvers
# It lists the templates that are known for false findings.
mkdir -p "$NUCLEI_CONFIG_DIR"
cp nuclei-templates/.nuclei-ignore "$NUCLEI_CONFIG_DIR" || true

problem() { echo "scan failed: $1" >>problems; }

finish() {
  if [ -s problems ]; then
    sort -u problems
    exit 1
  fi
  echo "no findings"
  exit
}

# Scans the host names in `answering`. It connects neither to Nuclei's vendor nor to the target of a redirect.
run_nuclei() {
  sed "s|.*|$SCHEME://&|" answering >urls
  # Its standard output can contain the secrets that a template has found.
  nuclei -list urls -resolvers resolvers -no-interactsh -disable-update-check -auth=false -disable-redirects \
    -no-stdin -no-color "$@" >/dev/null || problem "Nuclei ended with code $?"
}

# Reports the status, and whether a pod has sent it.
cat >answer.yaml <<'END'
id: answer
info: { name: answer, author: hybrid, severity: info }
http:
  - method: GET
    path: ["{{BaseURL}}/"]
    max-size: 1024
    extractors:
      - type: dsl
        dsl: ['concat(status_code, " ", contains(to_lower(header), "__UPSTREAM_HEADER__"))']
END

# Nuclei takes an error page of the Gateway for an application without findings.
keep_answering() {
  : >answers
  # An application that has scaled to zero needs time to start.
  run_nuclei -templates "$HOME/answer.yaml" -timeout 120 -silent -output answers
  while read -r host; do
    answer=$(grep -F " $SCHEME://$host/ " answers | cut -d '"' -f 2)
    case $answer in
      "") problem "$host does not answer" ;;
      50[234]*) problem "$host does not answer, got status ${answer% *}" ;;
      [45]*false) problem "the Gateway itself answers ${answer% *} for $host" ;;
      *) echo "$host" ;;
    esac
  done <answering >answering.new
  mv answering.new answering
}

keep_answering
[ -s answering ] || finish

run_nuclei -templates "$HOME/nuclei-templates" -output findings "$@" 2>&1 | tee log
grep -q 'Templates loaded for current scan: [1-9]' log || problem "no template was loaded"
while read -r host; do
  ! grep -qF -e "Skipped $host:$PORT from" -e "Skipped $host from" log || problem "$host does not answer"
done <answering
# An application can have failed during the scan.
keep_answering

cut -d ' ' -f 1-4 findings
[ ! -s findings ] || problem "findings: $(grep -c . findings)"
finish
