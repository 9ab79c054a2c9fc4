import type { BucketSettings } from "../bucketSchema";
import { type JsonObject, objectAt } from "../json";
import type { Settings } from "../schema";

/** A setting for backups, and where a state has its retention. */
export interface DeployedBackup {
  readonly path: string;
  readonly wanted: Pick<BucketSettings, "retentionDays"> | undefined;
  /** Matches the URNs of its jobs. */
  readonly jobs: RegExp;
  /** Finds a number and its unit, `d` or `h`, in the JSON of a job. */
  readonly retention: RegExp;
}

/**
 * Warns if a run ends the backups of a setting, or keeps them for a shorter time.
 *
 * @param resources type and outputs of each resource of the state, by URN
 */
export function backupChange(
  { path, wanted, jobs, retention }: DeployedBackup,
  resources: JsonObject,
): readonly string[] {
  const days = Object.keys(resources)
    .filter((urn) => jobs.test(urn))
    .flatMap((urn) => {
      const spec = JSON.stringify(objectAt(resources, urn, "outputs", "spec"));
      const [, number, unit] = retention.exec(spec) ?? [];
      return number === undefined ? [] : Number(number) / (unit === "h" ? 24 : 1);
    });
  if (days.length === 0) return [];
  if (wanted === undefined) {
    return [
      `hybrid:${path}: is no longer set, so this run ends these backups. Those in the bucket stay, but a restore needs the setting. To keep them running, restore it`,
    ];
  }
  const deployed = Math.max(...days);
  if (wanted.retentionDays >= deployed) return [];
  return [
    `hybrid:${path}.retentionDays: changes from ${deployed} to ${wanted.retentionDays}. Older backups are then deleted for good. To keep them, set it to ${deployed}`,
  ];
}

const uploadRetention = /--min-age (\d+)(d)/;

/** The same for the backups of the core. A service that the run removes has its own message. */
export function backupWarnings(settings: Settings, resources: JsonObject): readonly string[] {
  const { cluster, vault, dns, appBackups } = settings;
  const backups: readonly (DeployedBackup | false)[] = [
    {
      path: "cluster.etcd.snapshots",
      wanted: cluster.etcd.snapshots,
      jobs: /:EtcdSnapshots\$.*:CronJob::/,
      retention: uploadRetention,
    },
    vault.external === undefined && {
      path: "vault.snapshots",
      wanted: vault.snapshots,
      jobs: /:Vault\$.*:CronJob::/,
      retention: uploadRetention,
    },
    dns.zones.length > 0 && {
      path: "dns.backup",
      wanted: dns.backup,
      jobs: /:GaleraDns\$.*Backup::/,
      retention: /"maxRetention":"(\d+)(h)/,
    },
    {
      path: "appBackups",
      wanted: appBackups,
      jobs: /:App\$.*:CronJob::.*-backup$/,
      retention: /restic forget [^"]*--keep-within (\d+)(d)/,
    },
  ];
  return backups.flatMap((backup) => (backup ? backupChange(backup, resources) : []));
}
