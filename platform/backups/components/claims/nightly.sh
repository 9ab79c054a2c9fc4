# The CronJob that backs up claims, for bash. nightlyScript.ts has the values. Kubernetes would turn `$$` into `$`.
#
# api <method> <path> [<type of the body on the input>]: prints the answer, or fails and prints the refusal.
# admit <namespace>: gives it its login. A patch that creates is the only way to limit the right to one name.
# follow <path of a pod>: returns its exit code, and prints why it failed. One that outlasts the wait goes on alone.
# run_pod <namespace> <item>: the same for a new pod, which starts after that of an earlier run.
# run_as_owner <namespace> <item> <user> <group>: the same as the user that a pod has found. Root reads a whole share only
#   if that user cannot, and root can: otherwise the NFS server may not trust root, which could then restore nothing.
# report <item> <reason for a failure>: records the result, and prints it.
# tidy: deletes the pods that an earlier run has left, and stops the reports of what is gone from counting as failures.

set -uo pipefail
__CREDENTIAL_FUNCTIONS__
account=/var/run/secrets/kubernetes.io/serviceaccount
api() {
  local answer body=() retry=(--retry 5 --retry-connrefused)
  [ -z "${3:-}" ] || body=(-H "Content-Type: application/$3" --data-binary @-)
  [ "$1" != POST ] || retry=()
  answer=$(mktemp)
  if curl -sS --fail-with-body -m 120 "${retry[@]}" --cacert $account/ca.crt -X "$1" "${body[@]}" -o "$answer" \
    -H @<(echo "Authorization: Bearer $(<$account/token)") \
    "https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/api/v1/$2?fieldManager=__FIELD_MANAGER__" 2>"$answer.error"
  then cat "$answer"; rm -f "$answer"*
  else jq -er .message "$answer" 2>/dev/null || tail -n 1 "$answer.error"; rm -f "$answer"*; return 1
  fi
}
admit() {
  local answer
  answer=$(LINE=$(htpasswd_of "$1") jq -n --arg name "$1" '{data: {($name): (env.LINE + "\n")}}' |
    api PATCH __ADMITTED__ merge-patch+json) &&
  answer=$(LOGIN=$(login_of "$1") PASSWORD=$(password_of "$1") jq -n '{apiVersion: "v1", kind: "Secret", type: "Opaque",
    metadata: {name: "__CLIENT_NAME__"},
    data: {__LOGIN_KEY__: (env.LOGIN | @base64), __PASSWORD_KEY__: (env.PASSWORD | @base64)}}' |
    api PATCH "namespaces/$1/secrets/__CLIENT_NAME__" apply-patch+yaml) || { echo "$answer"; return 1; }
}
follow() {
  local pod phase code reason started=$SECONDS heard=$SECONDS moved=$SECONDS
  while :; do
    sleep $((SECONDS - started < 60 ? 2 : 15))
    pod=$(api GET "$1") || {
      code=1 reason=$pod
      [[ $pod != *"not found"* ]] && ((SECONDS - heard < __SILENCE_SECONDS__)) && continue
      break
    }
    { read -r phase; read -r code; reason=$(cat); } < <(jq -r '
[.status | .initContainerStatuses[]?, .containerStatuses[]? | .state] as $states
| ([$states[].terminated | select((.exitCode // 0) != 0)][0]) as $failed
| if .status.phase == "Running" and any(.status.conditions[]?; .type == "Ready" and .status == "False") then "Silent"
  elif .status.phase == "Pending" and any($states[]; .running) then "Copying" else .status.phase end,
  $failed.exitCode // 1,
  .status.message // $failed.message // ([$states[].waiting.message | strings][0])
    // ([.status.conditions[]? | select(.type == "PodScheduled").message | strings][0]) // $failed.reason // "it cannot mount the volume, or pull its image"' <<<"$pod")
    case $phase in
      Succeeded) code=0 reason=; break ;;
      Failed) break ;;
      Copying) heard=$SECONDS moved=$SECONDS; ((SECONDS - started < __COPY_SECONDS__)) || { reason="the copy of its databases does not end"; break; } ;;
      Pending) ((SECONDS - moved < __START_SECONDS__)) || { reason="its pod does not start: $reason"; break; } ;;
      Running) heard=$SECONDS; ((SECONDS < __WAIT_SECONDS__)) || return __GOES_ON_CODE__ ;;
    esac
    ((SECONDS - heard < __SILENCE_SECONDS__)) || { code=1 reason="its node does not answer"; break; }
  done
  echo "$reason"
  return "$code"
}
run_pod() {
  local pod path mark code
  for pod in $(jq -r --argjson item "$2" '.items[] | select(.status.phase == "Running").metadata
    | select(.labels["__CLIENT_LABEL__"] and .ownerReferences[0].uid == $item.claim.uid and .deletionTimestamp == null).name' pods.json); do
    follow "namespaces/$1/pods/$pod" >/dev/null
    [ $? != __GOES_ON_CODE__ ] || return __GOES_ON_CODE__
  done
  pod=$(jq "$POD_PROGRAM" <<<"$2" | api POST "namespaces/$1/pods" json) || { echo "$pod"; return 1; }
  path=namespaces/$1/pods/$(jq -r .metadata.name <<<"$pod")
  mark=$(mktemp -p pods) && echo "$path" >"$mark"
  follow "$path"; code=$?
  [ $code = __GOES_ON_CODE__ ] || api DELETE "$path" >/dev/null
  rm "$mark"
  return $code
}
run_as_owner() {
  local owner="{user: $3, group: $4}" tries=() try reason code
  [ "$3" != 0 ] || owner='{}'
  [ "$1" != __SHARES_NAMESPACE__ ] || tries=("$owner + {needsAll: true}" "{user: 0, group: 0, needsAll: true}")
  for try in "${tries[@]}" "$owner + {needsAll: false}"; do
    reason=$(run_pod "$1" "$(jq -c ". + $try" <<<"$2")"); code=$?
    [ $code = __OTHER_USER_CODE__ ] || break
  done
  echo "$reason"
  return $code
}
report() {
  local entry
  entry=$(jq -c --arg reason "$2" --slurpfile reports reports.json '
    ($reports[0].data[.key] // "{}" | fromjson? // {}) as $before | (now | todate) as $time
    | {key, kind, namespace, name, site, time: $time} + if $reason == "" then {lastSuccess: $time} else
      {lastSuccess: $before.lastSuccess, error: ($reason | split("\n") | map(select(. != ""))[-3:] | join("; ") | gsub("[[:cntrl:]]"; " ") | .[-500:])} end' <<<"$1")
  jq -r '"\(if .kind == "database" then "database" else "claim" end) \(.namespace)/\(.name): \(.error // "backed up")"' <<<"$entry"
  [ -z "$2" ] || touch failed
  jq '{data: {(.key): (del(.key) | tojson)}}' <<<"$entry" | api PATCH __REPORTS__ merge-patch+json >/dev/null || touch failed
}
back_up() {
  local item reason code
  while read -r item; do
    reason=$(cat "refused/$1"; jq -r '.problem // empty' <<<"$item")
    if [ -z "$reason" ]; then
      reason=$(run_pod "$1" "$item"); code=$?
      if [[ $code = __OTHER_USER_CODE__ && $reason =~ ^(0|[1-9][0-9]*):([0-9]+)$ ]]; then
        reason=$(run_as_owner "$1" "$item" "${BASH_REMATCH[@]:1}"); code=$?
      fi
      if [ $code = __GOES_ON_CODE__ ]; then
        echo "$1/$(jq -r .name <<<"$item"): its backup goes on. 'hybrid status' shows the progress"
        [ -z "${ONLY:-}" ] || touch failed
        continue
      fi
      [ $code = 0 ] || reason=${reason:-exit code $code}
    fi
    report "$item" "$reason"
  done < <(jq -c --arg name "$1" '.[] | select(.namespace == $name)' items.json)
}
tidy() {
  jq -r '.items[] | select(.status.phase != "Running").metadata | select(.labels["__CLIENT_LABEL__"] != null and .ownerReferences[0].kind != "Job"
    and now - (.creationTimestamp | fromdate) > __WAIT_SECONDS__) | "namespaces/\(.namespace)/pods/\(.name)"' pods.json |
    while read -r path; do api DELETE "$path" >/dev/null; done
  jq --slurpfile found found.json '{data: (.data // {} | with_entries(select(.key | IN($found[0][].key) | not)
    | .value = (.value | fromjson? // {} | del(.error) + {isGone: true} | tojson)))}' reports.json |
    api PATCH __REPORTS__ merge-patch+json >/dev/null
}
cd "$(mktemp -d)" && mkdir pods refused || exit
[ -z "${ADMIT:-}" ] || { admit "$ADMIT"; exit; }
trap 'for mark in pods/*; do [ ! -e "$mark" ] || api DELETE "$(<"$mark")" >/dev/null & started+=($!); done; wait "${started[@]}"; exit 1' TERM
for path in namespaces persistentvolumeclaims pods __REPORTS__; do
  api GET $path >${path##*/}.json || { cat ${path##*/}.json; exit 1; }
done
jq -n --slurpfile namespaces namespaces.json --slurpfile claims persistentvolumeclaims.json --slurpfile pods pods.json "$SEARCH_PROGRAM" >found.json &&
  jq 'map(select(if (env.ONLY // "") == "" then .site == env.SITE else .key == env.ONLY end))' found.json >items.json || exit
[ -z "${ONLY:-}" ] || jq -e 'length > 0' items.json >/dev/null || { echo "It has no volume, or has opted out."; exit 1; }
[ -n "${ONLY:-}" ] || tidy
namespaces=$(jq -r 'reduce .[].namespace as $name ([]; if IN(.[]; $name) then . else . + [$name] end) | .[]' items.json) || exit
for name in $namespaces; do admit "$name" >"refused/$name"; done
for name in $namespaces; do
  while (($(jobs -pr | wc -l) >= __PARALLEL_NAMESPACES__)); do wait -n; done
  back_up "$name" &
done
wait
[ ! -e failed ]
