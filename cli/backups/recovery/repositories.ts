import {
  snapshotHosts,
  volumeDirectory,
} from "../../../platform/backups/components/snapshotScripts";
import { clientCredentials } from "../../../platform/backups/components/credentials";
import { snapshotTags, undoHost } from "../../../platform/backups/components/series";
import { FixableError } from "../../../base/fixableError";
import { repositoriesFolder } from "../../../platform/backups/model/server";
import { type Json, type JsonObject, objectsAt, textAt } from "../../../base/json";
import {
  oldRepositoriesFolder,
  oldRepositoryOf,
  withOldSnapshots,
} from "../../../migrations/platform/oldRepositories";
import { bucketFiles } from "../data/bucketFiles";
import type { Backup } from "../data/holder";
import type { BucketContext } from "../loss/loss";
import { backupOfSnapshot, pathOf, tagsOf, withFailedRuns } from "../volumes/snapshots";
import { once } from "../../base/once";
import { queue } from "../../base/queue";

/** A regular snapshot of restic. */
export interface Snapshot {
  readonly backup: Backup;
  /** `app` for the volumes of an application, or else a `SeriesKind`. */
  readonly host: string;
  readonly path: string;
  readonly tags: readonly string[];
  /** @returns those of the claims of an application that it has */
  readonly claimsAmong: (claims: readonly string[]) => Promise<readonly string[]>;
}

export interface Repositories {
  /** Those that have a snapshot. */
  readonly names: readonly string[];
  /** Oldest first. @throws Error if the repository is not readable */
  readonly snapshots: (name: string) => Promise<readonly Snapshot[]>;
}

/** Each restic derives its key with scrypt, and starts an rclone. */
const width = 4;

const undoHosts = [
  snapshotHosts.beforeRestore,
  ...(["claim", "database", "bucket"] as const).map(undoHost),
];

/** Lists the repositories in the bucket. restic opens one on this machine when its snapshots are first needed. */
export async function repositoriesOf(context: BucketContext): Promise<Repositories> {
  const { appBackups: bucket } = context.settings;
  if (bucket === undefined) return { names: [], snapshots: () => Promise.resolve([]) };
  const filesIn = async (folder: string) =>
    Map.groupBy(await bucketFiles(context, bucket, "/*/snapshots/*", folder), ({ id }) =>
      id.replace(/\/.*/, ""),
    );
  const oldFolder = oldRepositoriesFolder(bucket);
  const [own, old] = await Promise.all([
    filesIn(repositoriesFolder),
    oldFolder === undefined ? undefined : filesIn(oldFolder),
  ]);
  const lanes = Array.from({ length: width }, queue);
  let calls = 0;

  /** @param files those of its snapshots */
  const read = async (
    folder: string,
    password: string,
    files: readonly Backup[] | undefined,
  ): Promise<readonly Snapshot[]> => {
    if (files === undefined) return [];
    const restic = (...args: readonly string[]): Promise<string> =>
      (lanes[calls++ % width] ?? queue())(() =>
        context.bucket.restic(bucket, { folder, password }, args),
      );
    const all = objectsAt(JSON.parse(await restic("snapshots", "--json")) as Json);
    // restic skips a snapshot that it cannot load, and succeeds.
    const skipped = files.find(
      (file) => !all.some((snapshot) => file.id.endsWith(textAt(snapshot, "id"))),
    );
    if (skipped !== undefined) {
      throw new FixableError(
        `${bucket.bucket}/${bucket.prefix}/${folder}: restic cannot read ${skipped.id.replace(/^[^/]*\//, "")}`,
        "repeat the command. If the error persists, move that file out of the repository",
      );
    }
    const snapshotOf = (snapshot: JsonObject): Snapshot => ({
      backup: backupOfSnapshot(snapshot, snapshotHosts.beforeRestore),
      host: textAt(snapshot, "hostname"),
      path: pathOf(snapshot),
      tags: tagsOf(snapshot),
      claimsAmong: async (claims) => {
        // A tag spares the download of the index. An empty volume has none.
        const isTagged = (claim: string): boolean =>
          tagsOf(snapshot).some((tag) => tag.startsWith(`${snapshotTags.disk}${claim}:`));
        if (claims.every(isTagged)) return claims;
        const paths = (await restic("ls", textAt(snapshot, "id"), volumeDirectory)).split("\n");
        return claims.filter((claim) => paths.includes(`${volumeDirectory}/${claim}`));
      },
    });
    return withFailedRuns(all)
      .filter((snapshot) => !undoHosts.includes(textAt(snapshot, "hostname")))
      .map(snapshotOf);
  };

  const snapshots = async (name: string): Promise<readonly Snapshot[]> => {
    const { key = "", oldPassword = "" } = context.repositoryKeys ?? {};
    const { password } = clientCredentials(key, name);
    const all = await withOldSnapshots(
      await read(`${repositoriesFolder}/${name}`, password, own.get(name)),
      () => read(oldRepositoryOf(name), oldPassword, old?.get(name)),
      snapshotHosts.backup,
    );
    return all.toSorted((a, b) => a.backup.time.localeCompare(b.backup.time));
  };
  return {
    names: [...new Set([...own.keys(), ...(old?.keys() ?? [])])],
    snapshots: once(snapshots),
  };
}
