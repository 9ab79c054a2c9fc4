import type { CoreSettings } from "../../../config/sections/settings";
import { type DataEntry, savedIn } from "../../../config/model/backups/dataEntry";

/**
 * The backup of data that only `hybrid:backup` switches on: buckets, and claims that no application declares. It
 * shares the bucket of the applications' volumes.
 *
 * @param owner the name that the commands take
 */
export const savedByServer = (
  { backup, appBackups }: Pick<CoreSettings, "backup" | "appBackups">,
  owner: string,
): DataEntry["backup"] =>
  savedIn(backup && appBackups, "appBackups", {
    by: "restic",
    restore: `hybrid app restore ${owner}`,
  });
