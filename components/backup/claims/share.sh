# Functions for the backup of a claim of the class `shared` at `$volume`. podScripts.ts has the values.
#
# find_saved <expression>: `find`, without what the backup leaves out. `$SKIPS` has the lines of `skipPatterns`.
# find_files <action>: the same for files, without those that a NAS puts into an empty share.
# add_share: names its disk, unless it has no files. It ends the script for a share that has lost its files.
#
# Only ext4 and XFS have a lasting id. Elsewhere, as on NFS, the oldest change time tells a share from its successor,
# because no copy keeps that time. The marks of the applications never change, so they are the first choice.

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
add_share() {
  marked=$(find "$volume/__MARKS__" -type f -exec stat -c %Z {} + 2>/dev/null | oldest)
  if [ -z "$(find_files -print 2>&1 | head -n 1)" ]; then
    [ -z "$marked" ] && [ "$SERIES" = claim ] || return 0
    earlier=$(restic snapshots --no-lock --json --host claim --path "$volume")
    case $earlier in *'"__DISK_TAG__'*) ;; *) return 0 ;; esac
    echo "The share has no files, and its backups have some, so it gets no backup. Fix: mount its disk, or restore it: hybrid app restore $RESTIC_REST_USERNAME --volume $NAME. To go on without those files, put any file into it"
    exit 1
  fi
  case $(stat -f -c %T "$volume") in
    ext* | xfs) add_volume "$volume" "${SKIPS:-}" ;;
    *)
      since=${marked:-$(find_files -exec stat -c %Z {} + 2>/dev/null | oldest)}
      add_disk "$NAME" "${since:+$since ${SKIPS:-}}" ;;
  esac
}
