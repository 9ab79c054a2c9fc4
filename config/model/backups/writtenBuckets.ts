import type { BucketSettings } from "../../sections/bucket";
import type { PartialSettings } from "../../checks/common/check";
import type { ValidParts } from "../../sections/values/validParts";

export interface WrittenBucket {
  /** Its place in the stack file. */
  readonly path: string;
  readonly bucket: ValidParts<BucketSettings>;
}

/** Each bucket that the stack file names, once. Those that follow from `hybrid:backup` are left out. */
export function writtenBuckets(settings: PartialSettings): readonly WrittenBucket[] {
  const { backup, cluster, vault, dns, appBackups, features = [] } = settings;
  const all = new Map<string, WrittenBucket["bucket"] | undefined>([
    ...features
      .flatMap(({ plan }) => plan.backups ?? [])
      .map(({ path, bucket }) => [path, bucket] as const),
    ["cluster.etcd.snapshots", cluster?.etcd?.snapshots],
    ["vault.snapshots", vault?.snapshots],
    ["dns.backup", dns?.backup],
    ["appBackups", appBackups],
    ["backup", backup],
  ]);
  return [...all].flatMap(([path, bucket]) => (bucket && !bucket.isFilled ? { path, bucket } : []));
}
