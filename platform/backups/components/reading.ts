import { watchedBackups } from "./client";

/* Shell functions that read a whole snapshot, for the restic image. */

/** Defines `download <command of restic>`, which runs for as long as data moves. */
export const downloads = `${watchedBackups}
download() { watched restic --no-lock --stuck-request-timeout 30m "$@" </dev/null; }
`;

/**
 * Follows `downloads`. Defines `read_packs`, which fails unless all data of `$SNAPSHOT` is readable.
 *
 * `restic dump` sends a request for each file, and `restic check` reads all other snapshots too. `restic copy` fetches
 * the packs of one snapshot, so it copies into a repository whose packs are deleted as they arrive. It overlooks a
 * missing snapshot, which `cat` reports, and a blob that the index lacks, which `stats` reports.
 */
export const readPacks = `read_packs() (
  restic cat --no-lock snapshot "$SNAPSHOT" >/dev/null &&
    restic stats --no-lock --mode raw-data "$SNAPSHOT" >/dev/null || exit
  restic init --repo /tmp/sink --quiet >/dev/null || exit
  export RESTIC_FROM_PASSWORD="$RESTIC_PASSWORD"
  while sleep 1; do find /tmp/sink/data -type f ! -perm -200 -exec rm -f {} + || true; done >/dev/null 2>&1 &
  cleaner=$!
  trap 'kill "$cleaner"' EXIT
  download copy --from-repo "$RESTIC_REPOSITORY" --repo /tmp/sink --compression off --no-extra-verify "$SNAPSHOT"
)
`;
