import { snapshotHosts, volumeDirectory } from "../../../components/backup/snapshotScripts";
import { clientCredentials } from "../../../components/backup/credentials";
import { hasOldRepositories } from "../../../components/backup/pods";
import { snapshotTags, undoHost } from "../../../components/backup/series";
import { FixableError } from "../../../config/base/fixableError";
import { repositoriesFolder } from "../../../config/model/backups/server";
import { type Json, type JsonObject, objectsAt, textAt, valueAt } from "../../../config/base/json";
import { bucketFiles } from "../data/bucketFiles";
import type { Backup } from "../data/holder";
import type { BucketContext } from "../loss/loss";
import { backupOfSnapshot, tagsOf, withFailedRuns } from "../volumes/snapshots";
import { groupBy } from "../../base/groupBy";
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

const originOf = ({ backup }: Snapshot): string =>
  [backup.originalId, backup.id].find(Boolean) ?? "";

/** Lists the repositories in the bucket. restic opens one on this machine when its snapshots are first needed. */
export async function repositoriesOf(context: BucketContext): Promise<Repositories> {
  const { appBackups: bucket } = context.settings;
  if (bucket === undefined) return { names: [], snapshots: () => Promise.resolve([]) };
  const filesIn = async (folder: string) =>
    groupBy(await bucketFiles(context, bucket, "/*/snapshots/*", folder), ({ id }) =>
      id.replace(/\/.*/, ""),
    );
  const [own, old] = await Promise.all([
    filesIn(repositoriesFolder),
    hasOldRepositories(bucket) ? filesIn("") : undefined,
  ]);
  const lanes = Array.from({ length: width }, queue);
  let calls = 0;

  const read = async (name: string, isOld: boolean): Promise<readonly Snapshot[]> => {
    const files = (isOld ? old : own)?.get(name);
    if (files === undefined) return [];
    const { key = "", oldPassword = "" } = context.repositoryKeys ?? {};
    const folder = isOld ? name : `${repositoriesFolder}/${name}`;
    const password = isOld ? oldPassword : clientCredentials(key, name).password;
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
        `${bucket.bucket}/${bucket.prefix}/${folder}: restic cannot read ${skipped.id.slice(name.length + 1)}`,
        "repeat the command. If the error persists, move that file out of the repository",
      );
    }
    const snapshotOf = (snapshot: JsonObject): Snapshot => ({
      backup: backupOfSnapshot({ ...snapshot, isOld }, snapshotHosts.beforeRestore),
      host: isOld ? snapshotHosts.backup : textAt(snapshot, "hostname"),
      path: textAt([valueAt(snapshot, "paths")].flat()[0]),
      tags: tagsOf(snapshot),
      claimsAmong: async (claims) => {
        // A tag spares the download of the index. An empty volume has none, and neither has a backup of 0.4.0.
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
    const current = await read(name, false);
    const earlier = await read(name, true).catch((error: unknown) => {
      // A repository of 0.2.0 or 0.3.0 holds back no restore of a newer backup.
      if (current.some(({ host, backup }) => host === snapshotHosts.backup && !backup.originalId))
        return [];
      throw error;
    });
    const copied = new Set(current.map(originOf));
    return [...current, ...earlier.filter((snapshot) => !copied.has(originOf(snapshot)))].toSorted(
      (a, b) => a.backup.time.localeCompare(b.backup.time),
    );
  };
  return {
    names: [...new Set([...own.keys(), ...(old?.keys() ?? [])])],
    snapshots: once(snapshots),
  };
}
