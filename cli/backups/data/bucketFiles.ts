import type { BucketSettings } from "../../../config/bucketSchema";
import type { Backup, BackupContext } from "./holder";

/**
 * The files of a bucket that are not empty, oldest first. The id is the path, and the time that of the S3 service.
 *
 * @param pattern a filter of rclone
 * @param folder below the prefix
 */
export async function bucketFiles(
  context: Pick<BackupContext, "bucket">,
  bucket: BucketSettings,
  pattern: string,
  folder = "",
): Promise<readonly Backup[]> {
  const files = await context.bucket.folder(bucket).files(pattern, folder);
  return files.map(({ path, time, sizeBytes }) => ({
    id: path,
    time: time.toISOString(),
    sizeBytes,
  }));
}
