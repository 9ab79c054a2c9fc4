import { backupFolder, backupPrefix } from "../../../../config/model/backups/destination";
import { type BackupFolder, backupSchedules, ownBuckets } from "../../../../config/sections/backup";
import { writtenBuckets } from "../../../../config/model/backups/writtenBuckets";
import type { BucketSettings } from "../../../../config/sections/bucket";
import type { Settings } from "../../../../config/sections/settings";
import { RcloneError } from "../../../stack/bucket/bucket";
import type { RestoreRun } from "../context";
import type { StackKeys } from "./keys";

const ownSettings: Readonly<Partial<Record<BackupFolder, { setting: string }>>> = ownBuckets;

const kinds = Object.keys(backupSchedules) as readonly BackupFolder[];

const folderOf = (settings: Settings, kind: BackupFolder): BucketSettings | undefined =>
  (writtenBuckets(settings).find(({ path }) => path === ownSettings[kind]?.setting)?.bucket as
    BucketSettings | undefined) ?? backupFolder(settings, kind);

const placeOf = ({ endpoint, bucket, prefix }: BucketSettings): string =>
  `${new URL(endpoint).host}/${bucket}/${prefix}/`;

/** The new cluster must not write to a folder of the old one. */
export function folderProblems(from: Settings, to: Settings): readonly string[] {
  if (to.backup === undefined)
    return [
      "hybrid:backup: is missing. Fix: copy the section from the old stack file, without 'prefix'",
    ];
  const old = kinds.flatMap((kind) => folderOf(from, kind) ?? []).map(placeOf);
  const problems = kinds.flatMap((kind) => {
    const folder = folderOf(to, kind);
    if (
      !folder ||
      !old.some((place) => place.startsWith(placeOf(folder)) || placeOf(folder).startsWith(place))
    )
      return [];
    const [setting, prefix] = folder.isFilled
      ? ["backup", backupPrefix(to)]
      : [ownSettings[kind]?.setting, folder.prefix];
    return `hybrid:${setting}.prefix: the old cluster has this folder, got "${prefix}". Fix: set another prefix`;
  });
  return [...new Set(problems)];
}

const keysOf = ({ secrets }: StackKeys) => ({
  accessKeyId: secrets["backupAccessKeyId"] ?? "",
  secretKey: secrets["backupSecretKey"] ?? "",
});

/** Copies the backups of the data. Those of the state and of etcd have the old authorities. */
export async function copyBackups(
  from: StackKeys,
  to: StackKeys,
  { progress, bucket }: RestoreRun,
): Promise<void> {
  for (const kind of kinds.filter((name) => name !== "state" && name !== "etcd")) {
    const [source, target] = [folderOf(from.settings, kind), folderOf(to.settings, kind)];
    if (source === undefined || target === undefined) continue;
    progress.status(kind);
    await bucket
      .copy(
        { settings: source, keys: keysOf(from) },
        { settings: target, keys: keysOf(to) },
        "--exclude=_repositories/*/locks/*",
      )
      .catch((error: unknown) => {
        if (!(error instanceof RcloneError)) throw error;
        throw new Error(
          `${placeOf(source)}: cannot be copied to ${placeOf(target)}: ${error.output}`,
        );
      });
  }
}
