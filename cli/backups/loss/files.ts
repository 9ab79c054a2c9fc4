import { gunzipSync } from "node:zlib";
import { noRepository } from "../../../platform/backups/components/client";
import { FixableError } from "../../../base/fixableError";
import { repositoriesFolder } from "../../../platform/backups/model/server";
import type { BucketSettings } from "../../../config/sections/bucket";
import { messageOf } from "../../../base/messageOf";
import { bucketFiles } from "../data/bucketFiles";
import type { Backup, Holder, Log } from "../data/holder";
import { regularOf } from "../data/selection";
import { decryptBytes } from "../state/encryption";
import { Remote } from "../state/remote";
import type { BucketContext } from "./loss";

/** The newest regular backup until a time. */
export const lastUntil = <One extends Backup>(
  backups: readonly One[],
  at?: string,
): One | undefined =>
  regularOf(backups).findLast(({ time }) => at === undefined || Date.parse(time) <= Date.parse(at));

/**
 * The backup server answers for a 403 or 404 of the bucket as for a missing repository, so the bucket must confirm that.
 *
 * @param hasKey whether this machine can ask the bucket
 */
export async function confirmedBackups(
  context: Parameters<typeof bucketFiles>[0] & Pick<BucketContext, "settings">,
  holder: Holder,
  log: Log,
  hasKey = (): Promise<boolean> => Promise.resolve(true),
): Promise<readonly Backup[]> {
  let missing: string | undefined;
  const backups = await holder.list((line) => {
    missing ??= line.split(noRepository)[1];
    log(line);
  });
  const { appBackups: bucket } = context.settings;
  if (missing === undefined || bucket === undefined || !(await hasKey())) return backups;
  const folder = `${repositoriesFolder}/${missing}`;
  if ((await bucketFiles(context, bucket, "/config", folder)).length === 0) return backups;
  throw new FixableError(
    `${bucket.bucket} at ${bucket.endpoint}: lists ${folder}, but has not served it`,
    "check the bucket, and repeat the command",
  );
}

/** The backups that are named by their time. The time of a file is that of its last copy. */
export async function timedFiles(
  context: BucketContext,
  bucket: BucketSettings | undefined,
  suffix: string,
): Promise<readonly Backup[]> {
  const files = bucket === undefined ? [] : await bucketFiles(context, bucket, `*${suffix}`);
  return files
    .flatMap((file) => {
      const name = file.id.slice(0, -suffix.length);
      const time =
        /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ$/.test(name) &&
        name.replace(/-(\d\d)-(\d\d)Z/, ":$1:$2Z");
      return time ? { ...file, time } : [];
    })
    .toSorted((a, b) => a.time.localeCompare(b.time));
}

/** Downloads, decrypts and decompresses a backup, in memory. */
export async function readSealed(
  context: BucketContext,
  settings: BucketSettings | undefined,
  name: string,
): Promise<string> {
  const { identity, interruption } = context;
  if (settings === undefined || identity === undefined) {
    throw new FixableError(
      `${name}: the stack has no bucket or no key for it`,
      "restore hybrid:backup in the stack file",
    );
  }
  const sealed = await Remote.ofBucket(context.bucket, { settings }, interruption).download(name);
  try {
    return gunzipSync(await decryptBytes(sealed, [identity])).toString();
  } catch (error) {
    throw new FixableError(
      `${settings.bucket}/${settings.prefix}/${name}: ${messageOf(error)}`,
      "move the file out of its folder, so that the one before it counts",
      { cause: error },
    );
  }
}
