import { scriptFile } from "../../../base/kubernetes/scriptFile";

/*
 * restic has one exit code for damage and for a failed request. Its commands `snapshots` and `repair` even continue
 * after one, as if the file did not exist. But it reports each request that has failed after all retries.
 */

/** Matches such a report, as an extended regular expression. */
export const failedRequest = "^(Load|List|Stat|Save|Remove)[(].*[)] failed: ";

/** The exit code of a script whose bucket has failed. */
const bucketFailed = 69;

/**
 * Reads the errors of restic, and ends it at the first failed request. Only a pack that a complete listing has shown
 * as missing or truncated may fail to load. Such a report has the first ten digits of the id. It hides
 * restic's advice to repair, which also follows a failed download.
 */
const watchProgram = `
BEGIN { while ((getline id <"incomplete-packs") > 0) isIncomplete["Load(<data/" substr(id, 1, 10)] = 1 }
{ print >"restic.log" }
hasFailed || /^$|^restic repair |^The repository |^Damaged pack|^Use .restic/ { next }
++shown <= 20 || /^Fatal|returned error, retrying/ { print substr($0, 1, 400); fflush() }
/^pack [0-9a-f]+: (does not exist|unexpected file size)/ { isIncomplete["Load(<data/" substr($2, 1, 10)] = 1 }
(/${failedRequest}/ && !(substr($0, 1, 21) in isIncomplete)) || /^check successful on second attempt/ {
  hasFailed = 1
  print substr($0, 1, 400) >"unreadable"
  close("unreadable")
  # restic removes its lock at SIGTERM, but its check can then hang.
  system("exec >/dev/null 2>&1; kill " pid "; (sleep 10; kill -9 " pid ") &")
}`;

/**
 * For a script with `set -o pipefail` in its own directory. Replaces `restic` and `rclone` with functions that record a
 * failed request in the file `unreadable`. While it exists, they fail at once, so no later command can delete.
 * `restic.log` has the errors of the last command, and `is_damaged` tells whether they prove damage.
 */
export const bucketGuard = `\n${scriptFile(__dirname, "bucketGuard.sh", {
  WATCH_PROGRAM: watchProgram,
  BUCKET_FAILED: bucketFailed,
})}`;
