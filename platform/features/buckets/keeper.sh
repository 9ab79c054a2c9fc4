# Creates the buckets, and applies the quotas. `keeperScript` of server.ts has the values.

trap exit TERM
shell() { __WEED_SHELL__; }
status() { curl -sS -m 20 -o /dev/null -w '%{http_code}' -K - "$@"; }
policy() {
  echo "user = __KEEPER_NAME__:$WEED_JWT_FILER_SIGNING_KEY" | status -X "$1" --aws-sigv4 aws:amz:us-east-1:s3 \
    -H "x-amz-content-sha256: UNSIGNED-PAYLOAD" "http://127.0.0.1:__PORT__/$2?policy="
}
declared() {
  case " $QUOTAS" in *" $1.="*) ;; *) echo 404 && return ;; esac
  echo "oauth2-bearer = $(cat __ACCOUNT_PATH__/token)" | status --cacert __ACCOUNT_PATH__/ca.crt \
    "https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/apis/__BUCKET_GROUP__/v1/namespaces/__TENANT_NAMESPACE__/__BUCKET_RESOURCE__/$2"
}
until echo "fs.configure -apply -locationPrefix=/buckets/ -fsync" | shell; do sleep 2; done
for bucket in $BUCKETS; do
  until echo s3.bucket.list | shell | grep -q "^  $bucket[[:space:]]"; do
    echo "s3.bucket.create -name $bucket" | shell || sleep 2
  done
done
touch /tmp/ready
while :; do
  list=$(echo s3.bucket.list | shell) || list=
  echo "$list" | awk '$2 ~ /^size:/ && sub(/\./, " ", $1) { print $1 }' | while read -r tenant name; do
    [ "$(policy GET "$tenant.$name")" = 200 ] && [ "$(declared "$tenant" "$name")" = 404 ] &&
      echo "$tenant.$name has no Bucket. Deleting its policy: $(policy DELETE "$tenant.$name")"
  done
  if [ -n "$QUOTAS" ] && [ -n "$list" ]; then
    wanted=$(echo "$list" | awk -v quotas="$QUOTAS" '
      $3 ~ /^logical:/ && $2 != "size:0" { sub(/\..*/, ".", $1); bytes[$1] += substr($3, 9); count[$1]++ }
      END {
        for (i = split(quotas, all, " "); i > 0; i--) {
          split(all[i], one, "=")
          isFull = bytes[one[1]] > one[2] * 1073741824 || count[one[1]] > __MOST_BUCKETS__
          print "fs.configure -apply -locationPrefix=/buckets/" one[1] " -readOnly=" (isFull ? "true" : "false")
        }
      }')
    [ "$wanted" = "$applied" ] || { echo "$wanted" | shell >/dev/null && applied=$wanted && echo "$wanted"; }
  fi
  sleep 30 & wait
done
