import { marksDirectory } from "../../../../platform/readyMade/foreignFiles";

/* The steps of a copy, for BusyBox. They run in the root of the volume. `$1` is the target: `.`, or a directory below it.
   In a share, `$SHARE` is `-<application>`. */

/** The files arrive here, so that a copy that fails leaves the volume as it was. */
const staging = '.hybrid-copy"$SHARE"';

const entriesOf = (directory: string): string =>
  `find ${directory} -mindepth 1 -maxdepth 1 ! -name lost+found ! -name '.hybrid-copy*' ! -name ${marksDirectory}`;

export const cleanScript = `[ ! -e ${staging} ] || { chmod -R u+rwX ${staging}; rm -rf ${staging}; }`;

/** Prints some of the files in the target. */
export const listScript = `[ ! -e "$1" ] || ${entriesOf('"$1"')} | head -n 3`;

/** Only root keeps the owners. `$2` is an owner that root sets. Prints one of the files, if there is any. */
export const unpackScript = `${cleanScript}
mkdir ${staging}
if [ "$(id -u)" = 0 ]; then
  tar -x --numeric-owner -f - -C ${staging}
  [ -z "$2" ] || chown -hR "$2:$2" ${staging}
else
  tar -xo -f - -C ${staging}
  find ${staging} -type d -exec chmod u+rwx {} +
fi
find ${staging} -path ${staging}/lost+found -prune -o ! -type d -print | head -n 1`;

/**
 * Replaces the files of the target, and prints their number. The root of a volume keeps the mode of `fsGroup`:
 * otherwise the kubelet would make every file writable for the group. A directory of a share keeps its owner and mode: others use it too.
 */
export const moveScript = `[ -d "$1" ] && keeps=$SHARE || keeps=
mkdir -p "$1"
${entriesOf('"$1"')} -exec rm -rf {} +
if [ -z "$keeps" ] && { [ "$1" != . ] || { [ "$(id -u)" = 0 ] && [ ! -g . ]; }; }; then
  chown "$(stat -c %u:%g ${staging})" "$1"
  chmod "$(stat -c %a ${staging})" "$1"
fi
find ${staging} ! -type d | wc -l
${entriesOf(staging)} -exec sh -ec 'for entry; do mv "$entry" "$0/"; done' "$1" {} +
${cleanScript}`;
