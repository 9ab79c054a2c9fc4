import { statSync } from "node:fs";
import path from "node:path";
import { messageOf } from "../../../config/messageOf";
import { type BackupStore, Remote, type StoredBackup } from "./remote";
import { loadSettings, type Settings } from "./settings";
import { bucketOf, hasBucket, type StateBucket } from "./stackBucket";

/** A place with backups of the state. */
export interface Destination {
  readonly store: BackupStore;
  readonly keep: Settings["keep"];
  /** The cluster can write to the bucket of `hybrid:backup`, so only authenticated backups count there. */
  readonly isBucket: boolean;
}

export interface Destinations {
  /** The remote of `backup.yaml`, then the bucket. */
  readonly all: readonly Destination[];
  /** Why the bucket is not among them. */
  readonly problems: readonly string[];
}

export const bucketDestination = (bucket: StateBucket, signal?: AbortSignal): Destination => ({
  store: Remote.ofBucket(bucket, signal),
  keep: { count: 1, days: bucket.settings.retentionDays },
  isBucket: true,
});

export const remoteDestinations = (
  { remote, keep }: Pick<Settings, "remote" | "keep">,
  signal?: AbortSignal,
): readonly Destination[] =>
  remote === undefined ? [] : [{ store: new Remote(remote, signal), keep, isBucket: false }];

export async function destinationsOf(
  directory: string,
  stack: string,
  settings: Settings,
  signal?: AbortSignal,
): Promise<Destinations> {
  const remotes = remoteDestinations(settings, signal);
  try {
    const bucket = settings.usesBucket ? await bucketOf(directory, stack) : undefined;
    return {
      all: [...remotes, ...(bucket ? [bucketDestination(bucket, signal)] : [])],
      problems: [],
    };
  } catch (error) {
    return { all: remotes, problems: [messageOf(error)] };
  }
}

/** The settings of `backup.yaml` for one stack. With `hybrid:backup`, they need no remote. */
export const stackSettings = (
  directory: string,
  stack: string,
  command: Parameters<typeof loadSettings>[2],
  remote?: string,
): Promise<Settings> =>
  loadSettings(directory, { remote, hasBucket: hasBucket(directory, stack) }, command);

export type ListedBackup = StoredBackup & { readonly destination: Destination };

/** The backups at all destinations that answer, oldest first, and the errors of the others. */
export async function listBackups({ all, problems }: Destinations) {
  const errors = [...problems];
  const lists = await Promise.all(
    all.map(async (destination): Promise<readonly ListedBackup[]> => {
      const backups = await destination.store.list().catch((error: unknown) => {
        errors.push(messageOf(error));
        return [];
      });
      return backups.map((backup) => ({ ...backup, destination }));
    }),
  );
  return { backups: lists.flat().toSorted((a, b) => a.time.getTime() - b.time.getTime()), errors };
}

function deviceOf(folder: string): number | undefined {
  try {
    return statSync(folder).dev;
  } catch {
    return folder === path.dirname(folder) ? undefined : deviceOf(path.dirname(folder));
  }
}

/** Whether it is a folder on the disk of the project. */
export const isOnThisMachine = ({ store }: Destination, directory: string): boolean =>
  path.isAbsolute(store.root) && deviceOf(store.root) === deviceOf(directory);
