import { backupSchedules, ownBuckets } from "../../config/sections/backup";
import { bucket, verifyRuns } from "../../config/sections/bucket";

/** The schema of `hybrid:appBackups`. */
export const appBackupsSchema = bucket({
  prefix: ownBuckets.volumes.prefix,
  cron: backupSchedules.volumes,
})
  .extend({ verifyRuns })
  .optional()
  .describe(
    "Encrypted backups of the volumes of applications in a bucket. Default: that of `hybrid:backup`.",
  );
