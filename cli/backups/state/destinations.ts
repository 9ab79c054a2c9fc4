import { statSync } from "node:fs";
import path from "node:path";
import { messageOf } from "../../../base/messageOf";
import { BackupError, summaryOf } from "../../stack/bucket/backupError";
import type { BucketClient, KeyedFolder } from "../../stack/bucket/bucket";
import type { StackContext } from "../../stack/context";
import { projectName } from "../../stack/project/pulumiFiles";
import { Remote, type StoredBackup } from "./remote";
import { loadBackupSettings, type StateBackupSettings } from "./settings";
import { hasBucket, stateBucketOf } from "./stackBucket";

/** A place with backups of the state. */
export interface Destination {
  readonly store: Remote;
  readonly keep: StateBackupSettings["keep"];
}

export interface Destinations {
  /** The remote of `backup.yaml`, then the bucket. */
  readonly all: readonly Destination[];
  /** Why the bucket is not among them. */
  readonly problems: readonly string[];
}

export const bucketDestination = (
  client: BucketClient,
  bucket: KeyedFolder,
  signal?: AbortSignal,
  keyFix?: string,
): Destination => ({
  store: Remote.ofBucket(client, bucket, signal, keyFix),
  keep: { count: 10, days: bucket.settings.retentionDays },
});

export const remoteDestinations = (
  client: BucketClient,
  { remote, keep }: Pick<StateBackupSettings, "remote" | "keep">,
  signal?: AbortSignal,
): readonly Destination[] =>
  remote === undefined ? [] : [{ store: Remote.at(client, remote, signal), keep }];

export async function destinationsOf(
  context: Pick<StackContext, "directory" | "stack" | "secrets" | "bucket">,
  settings: StateBackupSettings,
  signal?: AbortSignal,
): Promise<Destinations> {
  const remotes = remoteDestinations(context.bucket, settings, signal);
  try {
    const bucket = settings.usesBucket ? await stateBucketOf(context) : undefined;
    return {
      all: [...remotes, ...(bucket ? [bucketDestination(context.bucket, bucket, signal)] : [])],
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
  command: Parameters<typeof loadBackupSettings>[2],
  remote?: string,
): Promise<StateBackupSettings> =>
  loadBackupSettings(directory, { remote, hasBucket: hasBucket(directory, stack) }, command);

export type ListedBackup = StoredBackup & { readonly destination: Destination };

/** The backups at all destinations that answer, oldest first, and the errors of the others. */
export async function listBackups({ all, problems }: Destinations) {
  const [errors, summaries] = [[...problems], [...problems]];
  const lists = await Promise.all(
    all.map(async (destination): Promise<readonly ListedBackup[]> => {
      const backups = await destination.store.list().catch((error: unknown) => {
        errors.push(messageOf(error));
        summaries.push(summaryOf(error));
        return [];
      });
      return backups.map((backup) => ({ ...backup, destination }));
    }),
  );
  const backups = lists.flat().toSorted((a, b) => a.time.getTime() - b.time.getTime());
  return { backups, errors, summaries };
}

/** The verified backups of the context's stack, oldest first. @throws BackupError if a destination fails */
export async function listStateBackups(
  context: Parameters<typeof destinationsOf>[0],
  signal?: AbortSignal,
): Promise<readonly StoredBackup[]> {
  const { directory, stack } = context;
  const settings = await stackSettings(directory, stack, "list");
  const { backups, errors } = await listBackups(await destinationsOf(context, settings, signal));
  if (errors.length > 0) throw new BackupError(errors.join("\n"));
  const project = projectName(directory);
  return backups.filter(
    (backup) => backup.project === project && backup.stack === stack && backup.isVerified,
  );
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
