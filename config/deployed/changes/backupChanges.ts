import type { BucketSettings } from "../../sections/bucket";
import { type Json, type JsonObject, objectAt, textAt } from "../../../base/json";
import type { Settings } from "../../sections/settings";
import { settingOf } from "../../sections/backup";
import { backupNamespace, claimsJobName } from "../../model/backups/volumeServers";
import { earlierExpiringJob, type ExpiringJob } from "../../../migrations/backups/expiringJobs";

/** A setting for backups, and where a state has its retention. */
export interface DeployedBackup {
  readonly path: string;
  readonly wanted: BucketSettings | undefined;
  /** How a new place gets its first backup. */
  readonly afterMove?: string;
  /** Matches the URNs of its jobs. */
  readonly jobs: RegExp;
  /** Finds the number of days in the JSON of a job. */
  readonly retention: RegExp;
}

/** Finds `<bucket>/<prefix>` in the JSON of a job of rclone or Barman. */
const folderPattern = /store:([\w.-]+\/[\w/-]+)|"s3:\/\/([^"]+)"/;

interface DeployedJob extends ExpiringJob {
  /** The JSON of its `spec`. */
  readonly text: string;
}

function jobsOf({ path, jobs, retention }: DeployedBackup, resources: JsonObject): DeployedJob[] {
  return Object.keys(resources).flatMap((urn) => {
    const spec = objectAt(resources, urn, "outputs", "spec");
    const earlier = earlierExpiringJob(path, urn, spec);
    if (earlier !== undefined) return { ...earlier, text: JSON.stringify(spec) };
    const text = jobs.test(urn) ? JSON.stringify(spec) : "";
    const [, days] = retention.exec(text) ?? [];
    const folder = folderPattern.exec(text)?.slice(1).join("") ?? "";
    return days === undefined ? [] : { retentionDays: Number(days), folder, text };
  });
}

/** The place of a deployed job, as `<bucket>/<prefix>` or in words, if it is not the wanted one. */
function formerPlace(job: DeployedJob, wanted: BucketSettings): string | undefined {
  // Folders of the backup server begin with an underscore.
  const folder = job.folder.replace(/\/(_.*)?$/, "");
  if (folder === "") return undefined;
  if (folder !== `${wanted.bucket}/${wanted.prefix}`) return folder;
  return job.text.includes(new URL(wanted.endpoint).host) ? undefined : "the former S3 service";
}

/**
 * Warns if a run ends the backups of a setting, moves them, or keeps them for a shorter time.
 *
 * @param resources type and outputs of each resource of the state, by URN
 */
export function backupChange(backup: DeployedBackup, resources: JsonObject): readonly string[] {
  const { path, wanted, afterMove = "'hybrid backup' takes the first one now" } = backup;
  const deployed = jobsOf(backup, resources);
  const [first] = deployed;
  if (first === undefined) return [];
  if (wanted === undefined) {
    return [
      `hybrid:${path}: is no longer set, nor is hybrid:backup, so this run ends these backups. Those in the bucket stay, but a restore needs the setting. To keep them running, restore it`,
    ];
  }
  const setting = settingOf(wanted, path);
  const former = formerPlace(first, wanted);
  if (former !== undefined) {
    return [
      `hybrid:${setting}: new backups go to ${wanted.bucket}/${wanted.prefix}. ${afterMove}. Those in ${former} stay until you delete them, and a restore no longer finds them (docs/operate/backups.md#move-the-backups)`,
    ];
  }
  const days = Math.max(...deployed.map((job) => job.retentionDays));
  if (wanted.retentionDays >= days) return [];
  return [
    `hybrid:${setting}.retentionDays: changes from ${days} to ${wanted.retentionDays}. Older backups are then deleted for good. To keep them, set it to ${days}`,
  ];
}

const uploadRetention = /--min-age (\d+)d/;

/** The single settings do not back up all that `hybrid:backup` does. */
function endOfOneSetting({ backup }: Settings, resources: JsonObject): readonly string[] {
  const isClaimsJob = (resource: Json): boolean =>
    textAt(resource, "outputs", "metadata", "namespace") === backupNamespace &&
    [claimsJobName("home"), claimsJobName("vps")].includes(
      textAt(resource, "outputs", "metadata", "name"),
    );
  if (backup !== undefined || !Object.values(resources).some(isClaimsJob)) return [];
  return [
    "hybrid:backup: is no longer set, so this run ends the backups of buckets, tenants, Harbor and the claims of Git and Helm. To keep them running, restore it; the other settings win over it",
  ];
}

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
      jobs: /:GaleraDns\$.*:CronJob::/,
      retention: uploadRetention,
    },
    {
      path: "appBackups",
      wanted: appBackups,
      jobs: /:backup:Server\$.*:CronJob::/,
      retention: /nretention=(\d+)d/,
    },
  ];
  // Those that follow from `hybrid:backup` have one retention.
  const changes = backups.flatMap((backup) => (backup ? backupChange(backup, resources) : []));
  return [...new Set(changes), ...endOfOneSetting(settings, resources)];
}
