# Deletes the expired base backups and WAL of each cluster. retention.ts has the values and the rule.

set -eu
export LC_ALL=C TZ=UTC RCLONE_USE_SERVER_MODTIME=true
cd "$HOME"
retention=__DAYS__d
cat >expired.awk <<'AWK'
function read(file,   line, at) {
  split("", info)
  reason = ""
  while ((getline line <("catalog/" file)) > 0) {
    if (line != "") reason = line
    if (at = index(line, "=")) info[substr(line, 1, at - 1)] = substr(line, at + 1)
  }
  close("catalog/" file)
  if (reason == "") { print file ": is listed, but was not served" >"/dev/stderr"; failed = 1; exit 1 }
}
function seconds(text,   zone) {
  zone = substr(text, length(text) - 5, 3)
  text = substr(text, 1, 19)
  gsub(/[-:]/, " ", text)
  return mktime(text) - zone * 3600
}
function number(wal,   at, sum) {
  wal = substr(wal, 10, 8) substr(wal, 24)
  for (at = 1; at <= 10; at++) sum = sum * 16 + index("123456789ABCDEF", substr(wal, at, 1))
  return sum
}
function isComplete(id,   n) {
  for (n = number(first[id]); n <= number(last[id]); n++)
    if (!hasWal[sprintf("%s%08X%08X", substr(first[id], 1, 9), int(n / 256), n % 256)]) return 0
  return hasData[id]
}
function expired(file) {
  if (isTested || file ~ /[.]bin$/) print file
}
{ files[NR] = $0; sub(/[.]bin$/, "") }
$0 == "__TESTED__" { isTested = 1 }
/^base\/[^\/]*\/backup.info$/ {
  read($0)
  if (info["status"] != "DONE") next
  ids[++count] = $2; ended[$2] = seconds(info["end_time"]); owner[$2] = "s" info["systemid"]
  first[$2] = "w" info["begin_wal"]; last[$2] = "w" info["end_wal"]
}
/^base\/[^\/]*\/data.tar/ { hasData[$2] = 1 }
/^base\/[^\/]*\/annotations\/keep$/ { kept[$2] = 1 }
/^wals\/[^\/]*\/[0-9A-F]*.gz$/ { hasWal["w" substr($3, 1, 24)] = 1 }
/^wals\/[0-9A-F]*.history.gz$/ {
  read("wals/" substr($2, 1, 16))
  if (reason !~ /no recovery target/) restored = "w" substr($2, 1, 8)
}
END {
  if (failed) exit 1
  for (i = count; i > 0 && !anchor; i--) {
    id = ids[i]
    if (!isComplete(id) || ended[id] > now + 3600) continue
    if (!newest) newest = later = id
    if (owner[id] != owner[newest]) continue
    if (first[id] < restored || ended[later] - ended[id] > __PAUSE_DAYS__ * 86400) exit
    age = (ended[newest] - ended[id]) / 86400
    if (age >= days && age >= __FILE_DAYS__) anchor = id
    later = id
  }
  if (!anchor) exit
  needed = first[anchor]
  for (i = 1; i <= count; i++) {
    id = ids[i]
    if (id >= anchor || owner[id] != owner[anchor]) kept[id] = 1
    if (kept[id] && hasWal[first[id]] && first[id] < needed) needed = first[id]
  }
  for (i = 1; i <= NR; i++) {
    split(files[i], part, "/")
    if (part[1] == "base" && part[2] < anchor && !kept[part[2]]) expired(files[i])
    if (part[1] == "wals" && part[3] != "" && "w" substr(part[3], 1, 24) < needed) expired(files[i])
  }
}
AWK
expire() {
  rm -rf catalog && mkdir catalog &&
    rclone lsf --recursive --files-only --min-size 1b "$1" >listed &&
    rclone copy --include '/base/*/backup.info' --include '/wals/*.history.gz' "$2" catalog &&
    find catalog -name '*.gz' -exec gunzip {} + &&
    sort listed | awk -F / -v days="${retention%d}" -v now="$(date +%s)" -f expired.awk >expired || return
  echo "$1: $(wc -l <expired) files have expired"
  [ -s expired ] || return 0
  # Without its backup.info, a half-deleted base backup does not count.
  sed -n '/backup.info/p' expired >infos
  { [ ! -s infos ] || rclone delete --files-from-raw infos "$1"; } && rclone delete --files-from-raw expired "$1"
}
code=0
for name in "$@"; do expire "$FOLDER/$name" "$DECRYPTED$name" || code=1; done
exit "$code"
