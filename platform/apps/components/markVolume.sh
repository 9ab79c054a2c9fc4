# Chooses the mode of a restore, and writes the marker of the volume. `markVolume` of backupScripts.ts has the values.

marker=$volume/__RESTORE_MARKER__ earlier= restore=${RESTORE:-manual}
  [ ! -e "$marker" ] || earlier=$(head -n 1 "$marker")
  if [ -n "${ONLY_EMPTY:-}" ] && [ ! -e "$marker" ] && has_files "$volume"; then
    __REFUSE_FILES__
  fi
  if [ "$OVERWRITE" != always ] && [ -n "$earlier" ] && [ "${earlier%% *}" != "$restore" ]; then
    rm "$marker"
    refuse "An earlier restore may have left half-written files in the volume ${volume##*/}. Fix: restore it with --replace, or repeat the command to keep them"
  fi
  set --
  __OPTIONS_FOR_SKIPS__
  case "$OVERWRITE $earlier" in
    always*)
      mode=replace
      set -- "$@" --delete
      __KEEP_MOUNT_POINTS__
      echo "$restore $SNAPSHOT $mode" | dd of="$marker" conv=fsync 2>/dev/null ||
        echo "The top of the volume ${volume##*/} is not writable, so it gets no marker"
      __REMOVE_LEFTOVERS__ ;;
    *" $SNAPSHOT fill" | *" $SNAPSHOT replace") mode=fill ;;
    *" replace") refuse "The restore of another backup has replaced a part of the volume ${volume##*/}. Fix: add --replace" ;;
    *)
      [ -z "$earlier" ] || tail -n +2 "$marker" | while IFS= read -r item; do
        [ -d "$volume$item" ] || printf '%s\0' "$volume$item"
      done | xargs -0 -r rm -f
      mode=fill
      if has_files "$volume"; then
        mode=keep
        set -- "$@" --overwrite never
        __KEEP_FILES__
      fi
      echo "$restore $SNAPSHOT $mode" >/tmp/marker
      __PLAN_VOLUME__
      missing_in "$volume" >>/tmp/marker
      while IFS= read -r line; do
        file=${line#* }
        ! has_files "$file" || continue
        __PLAN_COPY__
        missing_in "${file%/*}" >>/tmp/marker
      done </tmp/copies
      dd if=/tmp/marker of="$marker" conv=fsync 2>/dev/null ||
        refuse "The top of the volume ${volume##*/} is full, or not writable" ;;
  esac
