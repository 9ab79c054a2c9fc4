import { bucketFolder } from "../../../components/platform/bucketUpload";
import type { BucketSettings } from "../../../config/bucketSchema";
import { type Json, numberAt, objectsAt, textAt } from "../../../config/json";
import { missingBucket, rcloneCodes } from "../../stack/bucket/rclone";
import { maskSecrets } from "../../base/terminal/printable";
import { withBucketAccess } from "../../stack/bucket/access";
import type { Backup, BackupContext } from "./holder";

/**
 * The files of a bucket that are not empty, oldest first. The id is the path, and the time that of the S3 service.
 *
 * @param pattern a filter of rclone
 * @param folder below the prefix
 */
export async function bucketFiles(
  context: Pick<BackupContext, "secrets" | "run" | "interruption">,
  bucket: BucketSettings,
  pattern: string,
  folder = "",
): Promise<readonly Backup[]> {
  const { backupAccessKeyId = "", backupSecretKey = "" } = await context.secrets();
  const keys = { accessKeyId: backupAccessKeyId, secretKey: backupSecretKey };
  const args = [
    "lsjson",
    "--files-only",
    "--use-server-modtime",
    "--no-mimetype",
    "--include",
    pattern,
    ...(pattern.includes("/") ? ["--recursive"] : []),
    "--retries=1",
    "--low-level-retries=2",
    "--log-level=ERROR",
    `${bucketFolder(bucket)}/${folder}`,
  ];
  const { code, stdout, stderr } = await withBucketAccess(bucket, keys, (variables) =>
    context.run("rclone", args, { variables }),
  );
  context.interruption.throwIfAborted();
  if (code === rcloneCodes.directoryNotFound) throw new Error(missingBucket(bucket));
  if (code !== 0) {
    const reason = maskSecrets(stderr.trim().split("\n").at(-1) ?? "", Object.values(keys));
    throw new Error(
      `${bucket.bucket} at ${bucket.endpoint} cannot be listed: ${reason}. Fix: check the endpoint, hybrid:backupAccessKeyId and hybrid:backupSecretKey`,
    );
  }
  return objectsAt(JSON.parse(stdout) as Json)
    .map((file) => ({
      id: textAt(file, "Path"),
      time: new Date(textAt(file, "ModTime")).toISOString(),
      sizeBytes: numberAt(file, "Size"),
    }))
    .filter(({ sizeBytes }) => sizeBytes > 0)
    .toSorted((one, other) => one.time.localeCompare(other.time));
}
