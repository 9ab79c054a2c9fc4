# Fails if a share has lost the files of an application. Arguments: its directories in the share. shareChecks.ts has the values.
#
# A share passes if it has the application's mark, or files in one of those directories, or if the application has not
# used it yet. It then gets the mark. With JOINS, other applications have used it, so it needs any mark or file.
# What cannot be read counts as files: only a certain loss holds the application.

known=__KNOWN__
cd __SHARE__ 2>/dev/null || exit 0
has_files() {
  [ -e "$1" ] && [ -n "$(find "$1" \( __IGNORED__ \) -prune -o ! -type d -print 2>&1 | head -n 1)" ]
}
has_consent() { [ "$(cat "$known/$1.$CLAIM" 2>/dev/null || echo 0)" -gt "$(date +%s)" ]; }
is_restored() {
  for directory in . "$@"; do [ ! -e "./$directory/__RESTORE_MARKER__" ] || return 0; done
  return 1
}
# Where it can leave no mark, an empty inbox is no loss.
has_only_directories() {
  for directory; do [ -d "./$directory" ] || return 1; done
  probe=$(mktemp __MARKS__.XXXXXX 2>/dev/null) || return 0
  rm -f "$probe"
  return 1
}
passes() {
  if has_consent empty; then return 0; fi
  if [ ! -e "$known/$SHARE" ] && [ "${JOINS:-}" != true ]; then return 0; fi
  if has_consent surviving && has_files .; then return 0; fi
  ! is_restored "$@" || return 1
  if [ ! -e "$known/$SHARE" ] && { [ -d __MARKS__ ] || has_files .; }; then return 0; fi
  for directory; do ! has_files "./$directory" || return 0; done
  has_only_directories "$@"
}
[ ! -e "__MARKS__/$APP" ] || exit 0
if passes "$@"; then
  { mkdir -m 777 __MARKS__; touch "__MARKS__/$APP"; } 2>/dev/null
  exit 0
fi
[ -z "${ONLY_MARKS:-}" ] || exit 0
echo "The share $SHARE lacks the files of $APP, so $APP does not start. Fix: mount its disk, or run 'hybrid restore'. To start without these files: hybrid app restart $APP --empty-share"
exit __EMPTY_SHARE_CODE__
