import { dnsBackupJob, dnsBackupPattern, dnsNamespace } from "../../components/galeraDns/names";
import { etcdBackupNamespace, snapshotPattern } from "../../components/shared/uploads/etcdBackup";
import { backupFolder } from "../../config/model/backups/destination";
import { hasComponent } from "../../config/model/cluster/createdComponents";
import { objectsJob, objectsSuffix } from "../../platform/backups/model/objects";
import { backupNamespace } from "../../config/model/backups/volumeServers";
import type { BucketSettings } from "../../config/sections/bucket";
import type { ObjectName } from "../../config/model/plans/plan";
import type { Settings } from "../../config/sections/settings";

/** A job of the cluster that uploads backups to a bucket. */
export interface BackupJob {
  readonly name: string;
  readonly settings: BucketSettings;
  /** Matches the names of the backups; a filter of rclone. */
  readonly pattern: string;
  /** The command that creates a backup now, or shows why there is none. */
  readonly command: string;
  readonly schedule?: ObjectName | undefined;
}

/** A CronJob of the platform. Each of its backups is one file. */
export interface PlatformJob extends Pick<BackupJob, "pattern"> {
  readonly namespace: string;
  readonly name: string;
  readonly bucketOf: (settings: Settings) => BucketSettings | undefined;
}

/** The jobs by their names for `hybrid backup`. */
export const platformJobs = {
  etcd: {
    namespace: etcdBackupNamespace,
    name: "etcd-snapshot",
    bucketOf: ({ cluster }) => cluster.etcd.snapshots,
    pattern: snapshotPattern,
  },
  objects: {
    namespace: backupNamespace,
    name: objectsJob,
    bucketOf: (settings) =>
      hasComponent(settings, "Platform") ? backupFolder(settings, "objects") : undefined,
    pattern: `*${objectsSuffix}`,
  },
  vault: {
    namespace: "vault",
    name: "vault-snapshot",
    bucketOf: ({ vault }) => vault.snapshots,
    pattern: "*.snap",
  },
  dns: {
    namespace: dnsNamespace,
    name: dnsBackupJob,
    bucketOf: ({ dns }) => dns.backup,
    pattern: dnsBackupPattern,
  },
} satisfies Readonly<Record<string, PlatformJob>>;

/** The backup jobs that the stack file configures. */
export function backupJobs(settings: Settings): readonly BackupJob[] {
  const ofPlatform = (title: string, owner: keyof typeof platformJobs) => {
    const { namespace, name, bucketOf, pattern } = platformJobs[owner];
    const schedule = { kind: "CronJob", namespace, name };
    return {
      name: title,
      bucket: bucketOf(settings),
      pattern,
      command: `hybrid backup ${owner}`,
      schedule,
    };
  };
  return [
    ofPlatform("etcd", "etcd"),
    ofPlatform("database", "dns"),
    ofPlatform("secrets", "vault"),
    ...(settings.features ?? []).flatMap(({ plan }) => plan.backups ?? []),
  ].flatMap(({ name, bucket, pattern, command, schedule }) =>
    bucket === undefined ? [] : [{ name, settings: bucket, pattern, command, schedule }],
  );
}
