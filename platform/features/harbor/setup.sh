# Creates the proxy projects of Harbor. `setupScript` of mirror.ts has the values.

api() {
  path=$1; shift
  curl -fsS --noproxy '*' -m 120 -H 'Content-Type: application/json' -H @- "http://$CORE/api/v2.0/$path" "$@" <<END
Authorization: Harbor-Secret $SECRET
END
}
has() { api "projects/$1" >/dev/null 2>&1; }
id_of() { api "registries?q=name%3D$1" | sed -n 's/.*"id": *\([0-9]*\).*/\1/p'; }
cache() {
  has "$1" && return
  echo "creating the proxy project $1"
  [ -n "$(id_of "$1")" ] || api registries -d '{"name":"'$1'","type":"'$2'","url":"'$3'"}' || return
  api projects -d '{"project_name":"'$1'","registry_id":'"$(id_of "$1")"',"storage_limit":'$QUOTA',"metadata":{"public":"false"}}'
}
first_start() {
  schedule=$(api system/gc/schedule) || return
  case $schedule in *'"cron"'*) return 0 ;; esac
  ! has library || api projects/library -X PUT -d '{"metadata":{"public":"false"}}' || return
  api system/gc/schedule -d '{"schedule":{"type":"Custom","cron":"0 17 4 * * *"}}'
}
status=0
first_start || status=1
__CACHE_CALLS__
exit $status
