# salvage <command of restic>: like `download`, for the restore of `$volume`. It also succeeds if every error is a file
# whose data has arrived and is damaged. restic leaves such a file with its full size, so this deletes it and its hard
# links, and adds their paths to /tmp/lost. The count of the errors exposes a name that has several lines.

: >/tmp/lost
mkfifo /tmp/errors.pipe
failed_with() { LC_ALL=C sed -nE "s,^ignoring error for (/.*): $1\$,$volume\\1,p" /tmp/errors; }
salvage() {
  local status=0 copier count file
  tee /tmp/errors </tmp/errors.pipe >&2 &
  copier=$!
  download "$@" 2>/tmp/errors.pipe || status=$?
  wait $copier
  [ $status != 0 ] || return 0
  [ "$source" = "$volume" ] || return $status
  failed_with 'decrypting blob <data/[0-9a-f]+> from (pack )?[0-9a-f]+ failed: ciphertext verification failed' >/tmp/damaged
  # restic creates no file without an intact part, and then fails to link it or to set its owner.
  failed_with "[^/]+ .?$volume/.*: no such file or directory" >/tmp/absent
  count=$(cat /tmp/damaged /tmp/absent | wc -l)
  [ -s /tmp/damaged ] && [ "$(grep . /tmp/errors | tail -n 1)" = "Fatal: There were $count errors" ] || return $status
  cat /tmp/damaged /tmp/absent >>/tmp/lost
  while IFS= read -r file; do
    if [ -f "$file" ] && [ "$(stat -c %h "$file")" != 1 ]; then
      find "$volume" -name lost+found -prune -o -samefile "$file" -print -exec rm -f {} + >>/tmp/lost
    fi
    rm -f "$file"
  done </tmp/damaged
}
