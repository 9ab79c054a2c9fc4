# Saves the objects of storage and of tenants in one encrypted file. `script` of objects.ts has the values.

set -euo pipefail
shopt -s inherit_errexit
account=/var/run/secrets/kubernetes.io/serviceaccount
answer=/run/answer/json
get() {
  local status
  status=$(curl -sS -m 120 --retry 5 --retry-connrefused --cacert $account/ca.crt -o $answer -w '%{http_code}' \
    -H @<(echo "Authorization: Bearer $(<$account/token)") \
    "https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT$1?pretty=false")
  case $status in
    200) tr -d '\n' <$answer; echo ;;
    404 | "${2:-404}") echo '{}' ;;
    *) echo "$1: HTTP $status" >&2; return 1 ;;
  esac
}
tenants=$(get __NAMESPACES_PATH__ | jq -r '.items[].metadata | select(.labels["__TENANT_LABEL__"]).name')
versions=$(get /apis | jq -c '.groups | map({(.name): "/apis/\(.preferredVersion.groupVersion)"}) | add + {"": "/api/v1"}')
kinds=$(get /apis/__RBAC_GROUP__/v1/clusterroles/__TENANT_OBJECTS_ROLE__ |
  jq -r --argjson versions "$versions" '.rules[]? | ($versions[.apiGroups[]] | strings) + "/namespaces/@/" + .resources[]')
cd __WORK__
get __NAMESPACES_PATH__ | jq -r '.items[].metadata | select(.name == "kube-system").uid' >__SOURCE_FILE__
{
  for path in __STORAGE_PATHS__; do echo $path; get $path; done
  for tenant in $tenants; do
    for path in ${kinds//@/$tenant}; do echo "$path"; get "$path" 403; done
  done
} | gzip | age --encrypt -r __DERIVED_RECIPIENT__ -o sealed.part
mv sealed.part "$(date -u +%Y-%m-%dT%H-%M-%SZ)__OBJECTS_SUFFIX__"
