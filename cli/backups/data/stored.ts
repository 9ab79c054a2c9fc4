import { backedUpPaths } from "../../../platform/apps/components/volumeBackup";
import { appsIn } from "../../../platform/apps/model/resolved";
import { backupPrefix } from "../../../config/model/backups/destination";
import { ownBuckets, settingOf } from "../../../config/sections/backup";
import type { BucketSettings } from "../../../config/sections/bucket";
import { messageOf } from "../../../base/messageOf";
import type { Settings } from "../../../config/sections/settings";
import { platformJobs } from "../jobs";
import { bucketFiles, type Lister, snapshotFiles } from "./bucketFiles";
import type { Backup, BackupContext } from "./holder";
import { ageOf } from "./text";

/* The backups of data, as the buckets list them. That needs no cluster and no key of a repository. */

type Context = Pick<BackupContext, "settings" | "bucket" | "interruption">;

export interface StoredData {
  /** An application, another namespace, or a part such as `etcd`. */
  readonly name: string;
  /** The path at which the owner wrote the bucket, and the prefix there. */
  readonly setting: string;
  readonly prefix: string;
  /** Undefined if it has no backup, or if the bucket is unreadable. */
  readonly newest: Backup | undefined;
  /** Why the bucket is unreadable. */
  readonly failure?: string;
}

/** A bucket that accepts a connection and then hangs would keep rclone for many minutes. */
const timeoutSeconds = 90;

/** The parts with a file for each backup. */
const partsOf = (settings: Settings) => [
  ...(settings.features ?? []).flatMap(({ plan }) => plan.backups ?? []),
  ...Object.entries(platformJobs).map(([name, { bucketOf, pattern }]) => ({
    name,
    path: Object.entries(ownBuckets).find(([kind]) => kind === name)?.[1].setting ?? "backup",
    bucket: bucketOf(settings),
    pattern,
  })),
];

/** The newest backup of everything with a bucket, but for the state. @param before only earlier uploads count */
export async function storedData(
  context: Context,
  before = Infinity,
): Promise<readonly StoredData[]> {
  const { settings } = context;
  const timeout = AbortSignal.timeout(timeoutSeconds * 1_000);
  const signal = AbortSignal.any([context.interruption, timeout]);
  const lister: Lister = {
    bucket: { folder: (bucket) => context.bucket.folder(bucket, { signal }) },
  };
  const read = async (
    { name, path, bucket }: { name: string; path: string; bucket: BucketSettings | undefined },
    list: (bucket: BucketSettings) => Promise<readonly (readonly [string, Backup])[]>,
    expected: readonly string[] = [name],
  ): Promise<readonly StoredData[]> => {
    if (bucket === undefined) return [];
    const prefix = bucket.isFilled ? backupPrefix(settings) : bucket.prefix;
    const place = { setting: settingOf(bucket, path), prefix };
    try {
      const files = (await list(bucket)).filter(([, { time }]) => Date.parse(time) < before);
      const newest = new Map(files.toSorted(([, a], [, b]) => a.time.localeCompare(b.time)));
      const names = [...new Set([...expected, ...newest.keys()])].toSorted();
      return names.map((entryName) => ({
        ...place,
        name: entryName,
        newest: newest.get(entryName),
      }));
    } catch (error) {
      context.interruption.throwIfAborted();
      const failure = timeout.aborted
        ? `the bucket gave no list in ${timeoutSeconds} s`
        : messageOf(error);
      return [{ ...place, name, newest: undefined, failure }];
    }
  };
  const found = await Promise.all([
    read(
      { name: "volumes", path: ownBuckets.volumes.setting, bucket: settings.appBackups },
      async (bucket) =>
        (await snapshotFiles(lister, bucket)).map((file) => [file.id.replace(/\/.*/, ""), file]),
      appsIn(settings)
        .filter((app) => backedUpPaths(app).length > 0)
        .map(({ name }) => name),
    ),
    ...partsOf(settings).map((part) =>
      read(part, async (bucket) =>
        (await bucketFiles(lister, bucket, part.pattern)).map((file) => [part.name, file]),
      ),
    ),
  ]);
  return found.flat();
}

function newestAgeOf({ newest, failure }: StoredData): string {
  if (newest) return ageOf(newest);
  return failure === undefined ? "none" : "unknown";
}

export const ageRows = (all: readonly StoredData[]): readonly (readonly string[])[] =>
  all.map((data) => [data.name.replace(/(.*)\.buckets$/, "buckets of $1"), newestAgeOf(data)]);

/** One cause for each setting whose bucket is unreadable. */
export const unreadableBuckets = (all: readonly StoredData[]): readonly string[] =>
  [...new Map(all.flatMap(({ setting, failure }) => (failure ? [[setting, failure]] : [])))].map(
    ([setting, failure]) => `hybrid:${setting}: ${failure}`,
  );
