import { dnsBackupJob, dnsBackupPattern, dnsNamespace } from "../../components/dns/names";
import { etcdBackupNamespace, snapshotPattern } from "../../components/etcd/names";
import type { BucketSettings } from "../../config/bucketSchema";
import type { ObjectName } from "../../config/features/plan";
import type { Settings } from "../../config/schema";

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

/** @param part its name for `hybrid backup` */
const cronJob = (
  part: string,
  namespace: string,
  name: string,
): Pick<BackupJob, "command" | "schedule"> => ({
  command: `hybrid backup ${part}`,
  schedule: { kind: "CronJob", namespace, name },
});

/** The backup jobs that the stack file configures. */
export function backupJobs({ cluster, dns, vault, features = [] }: Settings): readonly BackupJob[] {
  const jobs = [
    {
      name: "etcd",
      settings: cluster.etcd.snapshots,
      pattern: snapshotPattern,
      ...cronJob("etcd", etcdBackupNamespace, "etcd-snapshot"),
    },
    {
      name: "database",
      settings: dns.backup,
      pattern: dnsBackupPattern,
      ...cronJob("dns", dnsNamespace, dnsBackupJob),
    },
    {
      name: "secrets",
      settings: vault.snapshots,
      pattern: "*.snap",
      ...cronJob("vault", "vault", "vault-snapshot"),
    },
    ...features
      .flatMap(({ plan }) => plan.backups ?? [])
      .map(({ name, bucket, pattern, command, schedule }) => ({
        name,
        settings: bucket,
        pattern,
        command,
        schedule,
      })),
  ];
  return jobs.flatMap(({ settings, ...job }) =>
    settings === undefined ? [] : [{ ...job, settings }],
  );
}
