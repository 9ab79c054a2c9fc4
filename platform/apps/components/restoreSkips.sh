# The functions for the paths that a restore skips. `start` of backupScripts.ts has the values.

__READ_INDEX__
list_skips() {
  printf '%s\n' "${SKIPS:-}" | tee /tmp/skips >/tmp/patterns
  while IFS= read -r parent; do
    while parent=${parent%/*}; [ -n "${parent#!}" ]; do
      plain=$(printf %s "$parent" | sed -E 's/\[(.)]|\\(.)/\1\2/g')
      [ -d "$volume$plain" ] || continue
      restic ls --no-lock --json "$SNAPSHOT" "$source$plain" </dev/null >/tmp/parent
      [ "$(jq -r --arg path "$source$plain" 'select(.path == $path).type' /tmp/parent)" != dir ] || break
      printf '%s\n' "$parent" >>/tmp/skips
    done
  done </tmp/patterns
}
unskipped() {
  while IFS= read -r line; do
    kept=$line
    while IFS= read -r skip; do
      [ -z "$skip" ] || case ${line#* }/ in "$volume"${skip#!}/*) case $skip in '!'*) kept=$line ;; *) kept= ;; esac ;; esac
    done </tmp/skips
    [ -z "$kept" ] || printf '%s\n' "$kept"
  done
}
__LITERAL__
missing_in() {
  sed -nE 's, with size [0-9.]+ [KMGTi]*B$,,; s,^restored +/,/,p' /tmp/plan | while IFS= read -r item; do
    exists "$1$item" || printf '%s\n' "${1#"$volume"}$item"
  done
}
