# The functions that take a snapshot and tag it with its disks. `snapshotFunctions` of series.ts has the values.

disks=
random_id() { cat /proc/sys/kernel/random/uuid; }
add_disk() { disks="$disks,__DISK_TAG__$1:$(echo "${2:-$(random_id)}" | sha256sum | cut -c 1-16)"; }
file_system() {
  case $(stat -f -c %T "$1") in
    xfs) lsattr -dv "$1" | grep -oE '^[0-9]+' || random_id ;;
    nfs) ;;
    *) stat -f -c %i "$1" ;;
  esac
}
add_volume() {
  [ -n "$(find "$1" -mindepth 1 -maxdepth 1 ! -name lost+found | head -n 1)" ] || return 0
  add_disk "${1##*/}" "$(stat -c %i "$1"; file_system "$1"; echo "${TAGS:-}" | tr , '\n' | awk '/^uid=/'; printf %s "${2:-}")"
}
record_failure() {
  echo | restic backup __RETRY_LOCK__ --quiet --stdin --stdin-filename "$saved_path" --host __FAILED_RUN__ --tag "$run,__FAILED_RUN__" --time '2000-01-01 00:00:00'
}
take_snapshot() {
  run=__RUN_TAG__$(random_id) code=0
  restic backup __RETRY_LOCK__ --tag "$run$disks" "$@" || code=$?
  for saved_path; do :; done
  [ $code != 3 ] || record_failure
  return $code
}
