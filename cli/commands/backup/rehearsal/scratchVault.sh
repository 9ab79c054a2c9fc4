# Restores a snapshot into a server that has no peers and no network. vault.ts has the values.

set -eu
umask 077
cd "$HOME"
mkdir data
printf %s "$CONFIGURATION" >server.hcl
# The log also has the records of a restored audit device.
trap '[ $? = 0 ] || grep -E "^Error|^[^ ]+ .ERROR" server.log | tail -n 5' EXIT
__FUNCTIONS__
start() {
  __BINARY__ server -config=server.hcl >>server.log 2>&1 &
  server=$!
}
reports() {
  kill -0 "$server" || exit 1
  if grep -Eq 'failed to unseal core.*decrypt|raft snapshot restore failed' server.log; then exit 1; fi
  __BINARY__ status 2>/dev/null | grep -Eq "$1"
}
is_loaded() { reports '^Sealed +false' && is_restored; }

start
retry reports '^Initialized +false'
__TOKEN_VARIABLE__=$(__BINARY__ operator init -recovery-shares=1 -recovery-threshold=1 | sed -n 's/^Initial Root Token: //p')
export __TOKEN_VARIABLE__
retry reports '^HA Mode +active'
__LOAD__
retry is_loaded
kill "$server"
wait "$server" || true
start
retry reports '^HA Mode +active'
retry is_loaded
kill "$server"
echo "the snapshot unseals"
