import { presentTag } from "../../model/buckets";
import { downloads, readPacks } from "../reading";
import { openSeries, takeSeriesSnapshot, useCopiedPrograms } from "../series";

/*
 * Scripts for the restic image, with rclone. restic reads only files, so a bucket passes through a directory. rclone
 * keeps the content type and the other metadata of an object in extended attributes, which restic saves.
 */

export const stagingDirectory = "/staging";

/** The remote of rclone for the cluster's own buckets. */
export const remote = "own";

export const bucketPath = (bucket: string): string => `${stagingDirectory}/buckets/${bucket}`;

/** Without it, the objects `a` and `a/b` could not both be files. */
const fileSuffix = ".object";

/** rclone would take these keys of an object for properties of its file, and add those of a file to its object. */
const fileKeys = '"uid", "gid", "mode", "atime"';

/** Programs of jq for `--metadata-mapper`. */
const mappers = {
  download: `with_entries(if .key | IN(${fileKeys}) then .key |= "object-" + . else . end)`,
  upload: `with_entries(select(.key | IN(${fileKeys}) | not) | (.key | ltrimstr("object-")) as $key | if $key | IN(${fileKeys}) then .key = $key else . end)`,
};

const transfer = (direction: keyof typeof mappers, command: string): string =>
  `echo '{Metadata: (.Metadata // {} | del(.btime, .mtime, .tier) | ${mappers[direction]})}' >/tmp/mapper.jq &&
  rclone ${command} --metadata --metadata-mapper 'jq -c -f /tmp/mapper.jq' --stats 30s --stats-one-line --stats-log-level NOTICE`;

const directory = `"${bucketPath("$bucket")}"`;

/** The jobs of all owners can share the directory. */
const staging = `${useCopiedPrograms}
exec 9>${stagingDirectory}/lock
flock -n 9 || { echo "waiting for the backup of another bucket"; flock 9; }
clear() { rm -rf ${bucketPath("")}; }
trap clear EXIT`;

/** The time of a snapshot is the start of its copy, so every object that differs from it is newer. Its time of creation identifies a bucket. */
const saveBucket = `
export TZ=UTC
save() {
  bucket=$1 started=$(date -u '+%Y-%m-%d %H:%M:%S') disks=
  clear && mkdir -p ${directory} && size=$(rclone size --json "${remote}:$bucket") || return 1
  needed=$(echo "$size" | jq '(.bytes + 4096 * .count) / 1048576 | ceil')
  free=$(df -Pm ${stagingDirectory} | awk -v spare="$SPARE_PERCENT" 'END { printf "%d", $4 - $2 * spare / 100 }')
  [ "$needed" -le "$free" ] || {
    echo "bucket $bucket: its copy needs $needed MiB, and $free MiB are free. Fix: $SPACE_FIX"
    return 1
  }
  [ "$needed" = 0 ] || add_disk "$bucket" "$(rclone lsf --dirs-only --format tp ${remote}: | grep -F ";$bucket/")"
  ${transfer("download", `sync --inplace --name-transform file,suffix=${fileSuffix} "${remote}:$bucket" ${directory}`)} &&
    ${takeSeriesSnapshot} \${present:+--tag "$present"} --time "$started" ${directory}
}`;

/** Saves `$BUCKET`, or else each bucket that matches `$BUCKETS`. One that fails does not stop the others. */
export const bucketBackupScript = `${openSeries}${staging}${saveBucket}
names=\${BUCKET:-$(rclone lsf --dirs-only --dir-slash=false ${remote}:)}
failed= present=
for name in $names; do
  case $name in $BUCKETS) [ -n "\${BUCKET:-}" ] || present="\${present:+$present,}${presentTag}$name" ;; esac
done
for name in $names; do
  case $name in $BUCKETS) save "$name" && echo "bucket $name: backed up" || failed="$failed $name" ;; esac
done
[ -z "$failed" ] || { echo "not backed up:$failed"; exit 1; }`;

const createsBucket = `rclone lsf --quiet --max-depth 1 "${remote}:$BUCKET" >/dev/null 2>&1 || rclone mkdir "${remote}:$BUCKET"`;

/** Saves what a restore is about to replace. A deleted bucket is created again. */
export const bucketSaveScript = `${openSeries}${staging}${saveBucket}
${createsBucket}
save "$BUCKET"`;

const inSnapshot = `"$SNAPSHOT:${bucketPath("$BUCKET")}"`;

/** A bucket without objects has nothing to lose. Exit code 3: there is no such bucket. */
export const bucketVerifyScript = `set -eu
${useCopiedPrograms}
${downloads}${readPacks}
restic ls --no-lock ${inSnapshot} / >/dev/null
rclone lsf --quiet --max-depth 1 "${remote}:$BUCKET" >/tmp/objects 2>/dev/null || [ $? = 3 ] || echo unknown >/tmp/objects
[ ! -s /tmp/objects ] || read_packs`;

/** Prints `newer <count>`, and the first objects that were written since `$SINCE`. Exit code 3: there is no such bucket. */
export const bucketCompareScript = `${useCopiedPrograms}
set -eu
rclone lsf --quiet --recursive --files-only --use-server-modtime --max-age "$SINCE" "${remote}:$BUCKET" >/tmp/newer || [ $? = 3 ]
echo "newer $(wc -l </tmp/newer)"
head -n 10 /tmp/newer | sed 's/^/object /'`;

export const bucketTestScript = `set -eu
${downloads}${staging}
bucket=$BUCKET
clear
download restore --verify ${inSnapshot} --target ${directory}`;

/** Adds the missing objects. With OVERWRITE=always, makes the bucket identical to the snapshot. */
export const bucketRestoreScript = `${bucketTestScript}
${createsBucket}
if [ "$OVERWRITE" = always ]; then set -- sync --ignore-times; else set -- copy --ignore-existing; fi
${transfer("upload", `"$@" --s3-no-check-bucket --name-transform file,trimsuffix=${fileSuffix} ${directory} "${remote}:$bucket"`)}`;
