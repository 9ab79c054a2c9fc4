import { dnsBackupJob, dnsBackupPattern, dnsNamespace } from "../../components/dns/names";
import { snapshotPattern } from "../../components/etcd/names";
import type { BucketSettings } from "../../config/bucketSchema";
import type { Settings } from "../../config/schema";

/** A job of the cluster that uploads backups to a bucket. */
export interface BackupJob {
  readonly name: string;
  readonly settings: BucketSettings;
  /** Matches the names of the backups; a filter of rclone. */
  readonly pattern: string;
  /** The command that creates a backup now, or shows why there is none. */
  readonly command: string;
}

const runNow = (namespace: string, cronJob: string): string =>
  `kubectl -n ${namespace} create job --from=cronjob/${cronJob} by-hand`;

/** The backup jobs that the stack file configures. */
export function backupJobs({ cluster, dns, vault, features = [] }: Settings): readonly BackupJob[] {
  const jobs = [
    {
      name: "etcd",
      settings: cluster.etcd.snapshots,
      pattern: snapshotPattern,
      command: runNow("etcd-backup", "etcd-snapshot"),
    },
    {
      name: "database",
      settings: dns.backup,
      pattern: dnsBackupPattern,
      command: runNow(dnsNamespace, dnsBackupJob),
    },
    {
      name: "secrets",
      settings: vault.snapshots,
      pattern: "*.snap",
      command: runNow("vault", "vault-snapshot"),
    },
    ...features
      .flatMap(({ plan }) => plan.backups ?? [])
      .map(({ name, bucket, pattern, command }) => ({ name, settings: bucket, pattern, command })),
  ];
  return jobs.flatMap(({ settings, ...job }) =>
    settings === undefined ? [] : [{ ...job, settings }],
  );
}
