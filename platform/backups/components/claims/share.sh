# Functions for the backup of a claim of the class `shared` at `$volume`. podScripts.ts has the values.
#
# find_saved <expression>: `find`, without what the backup leaves out. `$SKIPS` has the lines of `skipPatterns`.
# find_files <action>: the same for files, without those that a NAS puts into an empty share.
# unreadable: prints a path that the user cannot open. It tries one for each owner, group and mode.
# add_share: names its disk, unless it has no files. It ends the script for a share that has lost its files.
#
# Only ext4 and XFS have a lasting id. Elsewhere, as on NFS, the oldest change time tells a share from its successor,
# because no copy keeps that time. The marks of the applications never change, so they are the first choice.
# Files can rotate, so a snapshot without marks has the tag `since:<that time>:<change time>-<inode>:…`. It lists the
# oldest file, and the newest of each order of age. A share that still has one of them keeps the time of that tag.

find_saved() (
  expression=$*
  set -- -name lost+found -o -name __MARKS__ -o -name __RESTORE_MARKER__
  while IFS= read -r line; do
    case $line in
      '!'*) set -- "$@" ! -path "$volume${line#!}" ! -path "$volume${line#!}/*" ;;
      ?*) set -- "$@" -o -path "$volume$line" ;;
    esac
  done <<END
${SKIPS:-}
END
  # shellcheck disable=SC2086
  find "$volume" -mindepth 1 \( "$@" \) -prune -o $expression
)
find_files() { find_saved \( __IGNORED__ \) -prune -o ! -type d "$@"; }
oldest() { awk 'NR == 1 || $1 < least { least = $1 } END { print least }'; }
unreadable() {
  { echo "top/$volume"; find_saved \( -type f -o -type d \) ! -perm -004 -exec stat -c %u:%g:%a/%n {} + 2>/dev/null; } |
    awk -F / '!seen[$1]++' | while IFS= read -r line; do
      [ ! -e "${line#*/}" ] || (: <"${line#*/}") 2>/dev/null || { printf '%s\n' "${line#*/}"; break; }
    done
}
since_tag() {
  find_files -exec stat -c %Z-%i {} + 2>/dev/null | awk -F - -v now="$(date +%s)" -v last="$1" '
    BEGIN { for (i = split(last, parts, ":"); i > 2; i--) known[parts[i]] = 1 }
    $0 in known { since = parts[2] }
    NR == 1 || $1 < least { least = $1; files["oldest"] = $0 }
    { age = length(now - $1) }
    $1 > newest[age] + 0 { newest[age] = $1; files[age] = $0 }
    END { if (NR) { printf "since:%s", since ? since : least; for (age in files) printf ":%s", files[age] } }'
}
list_earlier() { restic snapshots --no-lock --json --host claim --path "$volume"; }
add_share() {
  lineage=
  marked=$(find "$volume/__MARKS__" -type f -exec stat -c %Z {} + 2>/dev/null | oldest)
  if [ -z "$(find_files -print 2>&1 | head -n 1)" ]; then
    [ -z "$marked" ] && [ "$SERIES" = claim ] || return 0
    earlier=$(list_earlier)
    case $earlier in *'"__DISK_TAG__'*) ;; *) return 0 ;; esac
    echo "The share has no files, and its backups have some, so it gets no backup. Fix: mount its disk, or restore it: hybrid app restore $RESTIC_REST_USERNAME --volume $NAME. To go on without those files, put any file into it"
    exit 1
  fi
  case $(stat -f -c %T "$volume") in
    ext* | xfs) add_volume "$volume" "${SKIPS:-}" ;;
    *)
      if [ -z "$marked" ]; then
        earlier=$(list_earlier)
        lineage=$(since_tag "$(printf %s "$earlier" | jq -r '[sort_by(.time)[].tags[]? | select(startswith("since:"))][-1] // ""')")
      fi
      since=${marked:-$(echo "$lineage" | cut -d : -f 2)}
      add_disk "$NAME" "${since:+$since ${SKIPS:-}}" ;;
  esac
}
