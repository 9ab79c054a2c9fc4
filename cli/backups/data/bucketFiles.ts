import { repositoriesFolder } from "../../../platform/backups/model/server";
import type { BucketSettings } from "../../../config/sections/bucket";
import { oldRepositoriesFolder } from "../../../migrations/platform/oldRepositories";
import type { BucketClient } from "../../stack/bucket/bucket";
import type { Backup } from "./holder";

export interface Lister {
  readonly bucket: Pick<BucketClient, "folder">;
}

/**
 * The files of a bucket that are not empty, oldest first. The id is the path, and the time that of the S3 service.
 *
 * @param pattern a filter of rclone
 * @param folder below the prefix
 */
export async function bucketFiles(
  context: Lister,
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

/** The snapshots of all repositories of restic. The id of each is `<repository>/snapshots/<id>`. */
export async function snapshotFiles(
  context: Lister,
  bucket: BucketSettings,
): Promise<readonly Backup[]> {
  const folders = [oldRepositoriesFolder(bucket) ?? [], repositoriesFolder].flat();
  const lists = folders.map((folder) => bucketFiles(context, bucket, "/*/snapshots/*", folder));
  return (await Promise.all(lists)).flat();
}
