# Initializes and configures Vault or OpenBao. Their images have no JSON parser. initializationScript.ts has the values.

#!/bin/sh
set -eu
umask 077
export __TIMEOUT_VARIABLE__=30s
result=__MEMORY__/result.json
status() { __BINARY__ status -format=json "$@" 2>/dev/null || [ $? -eq 2 ]; }

# Vault is initialized if any server reports it. It is uninitialized only if all servers report it: a server that
# lost its volume must not initialize a second cluster.
is_initialized() {
  while :; do
    silent=
    for server in __SERVERS__; do
      case $(status -address="$server" || true) in
        *'"initialized": true'*) return 0 ;;
        '') silent=$server ;;
      esac
    done
    [ -n "$silent" ] || return 1
    echo "waiting for $silent"
    sleep 2
  done
}

until is_initialized; do
  __INITIALIZE__
done
until status | grep -q '"leader_address": "http'; do
  echo "waiting for an active server"
  sleep 2
done

# Uses the root token in $result if it is still valid, otherwise the service account. The root token stays in memory
# until it is revoked, so that a restarted container can continue. Only code 403 means that it is revoked. After any
# other error, the script tries again.
log_in() {
  is_root=
  if [ -s "$result" ]; then
    __TOKEN_VARIABLE__=$(sed -n 's/.*"root_token": "\(.*\)".*/\1/p' "$result")
    export __TOKEN_VARIABLE__
    if output=$(__BINARY__ token lookup 2>&1); then
      is_root=yes
      return 0
    fi
    case $output in
      *"Code: 403"*) ;;
      *) return 1 ;;
    esac
  fi
  unset __TOKEN_VARIABLE__
  __TOKEN_VARIABLE__=$(__BINARY__ write -field=token auth/kubernetes/login \
    role=configuration jwt=@__ACCOUNT_TOKEN_FILE__) || return 1
  export __TOKEN_VARIABLE__
}
wait_for_login() {
  # A new active server rejects writes for a moment.
  attempt=0
  until log_in; do
    __RETRY_LOGIN__
    sleep 2
  done
}

__RUN_STEPS__

wait_for_login
if [ -n "$is_root" ]; then
  run_steps <__ROOT_STEPS__
  __STORE_RECOVERY_KEY__
  __BINARY__ token revoke -self >/dev/null
  rm -f "$result" "$result.recovery"
  # The remaining steps run without the root token.
  wait_for_login
fi
run_steps <__STEPS__
__BINARY__ token revoke -self >/dev/null
rm -f "$result" "$result.recovery"
echo "done"
