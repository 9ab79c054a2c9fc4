import { resourcesOf } from "../../catalog/values";
import { backupFolder } from "../../config/model/backups/destination";
import { settingOf } from "../../config/sections/backup";
import type { BucketSettings } from "../../config/sections/bucket";
import {
  keepAnnotation,
  type PlannedBackup,
  type PlannedObject,
  type PlannedSecret,
} from "../../config/model/features/plan";
import type { CoreSettings } from "../../config/sections/settings";
import { archiverSize } from "./chart";
import { cnpgApi, majorVersionOf, namespace } from "./databases";
import type { Postgres } from "./schema";

export const barmanApi = "barmancloud.cnpg.io/v1";
export const pluginName = "barman-cloud.cloudnative-pg.io";
export const storeName = "backups";

export const bucketSecret: PlannedSecret = {
  name: "bucket",
  namespace,
  keys: { accessKeyId: "backupAccessKeyId", secretKey: "backupSecretKey" },
};

/** Has the private roots of the bucket. */
export const rootsSecret = { name: "bucket-roots", key: "ca.crt" } as const;

/** The section, with the folder of `hybrid:backup` unless it names a bucket. */
export function withBackup(own: Postgres, core: CoreSettings): Postgres {
  const backup = own.backup ?? backupFolder(core, "postgres");
  return backup === undefined ? own : { ...own, backup };
}

interface Archived {
  readonly name: string;
  readonly image: string;
}

/** The folder of a cluster's backups. After a major upgrade, WAL segments reuse the names of earlier ones. */
export const folderOf = ({ name, image }: Archived): string =>
  `${name}-pg${String(majorVersionOf(image))}`;

/** The entry of `plugins` in a cluster. */
export const archiverOf = (cluster: Archived) => ({
  name: pluginName,
  isWALArchiver: true,
  parameters: { barmanObjectName: storeName, serverName: folderOf(cluster) },
});

/** How to reach the bucket. Without a retention policy, the plugin deletes nothing there. */
export function storeSpec({ bucket, prefix, endpoint, region, ca }: BucketSettings) {
  const key = (name: string) => ({ name: bucketSecret.name, key: name });
  const variables = {
    AWS_DEFAULT_REGION: region,
    // Many S3 services reject the checksums that boto3 sends by default.
    AWS_REQUEST_CHECKSUM_CALCULATION: "when_required",
    AWS_RESPONSE_CHECKSUM_VALIDATION: "when_required",
  };
  return {
    configuration: {
      destinationPath: `s3://${bucket}/${prefix}`,
      endpointURL: endpoint.replace(/\/+$/, ""),
      ...(ca !== undefined && { endpointCA: rootsSecret }),
      s3Credentials: { accessKeyId: key("accessKeyId"), secretAccessKey: key("secretKey") },
      wal: { compression: "gzip" },
      data: { compression: "gzip", immediateCheckpoint: true },
    },
    instanceSidecarConfiguration: {
      env: Object.entries(variables).map(([name, value]) => ({ name, value })),
      resources: resourcesOf(archiverSize),
    },
  };
}

/** Instances get the region and the roots only at their start, and the operator restarts them only if their cluster changes. */
export const archiveAnnotation = ({ region, ca }: BucketSettings): Record<string, string> => ({
  "hybrid.cluster/archive": `${region}, ${ca === undefined ? "public" : "private"} roots`,
});

export const objectStore = (bucket: BucketSettings): PlannedObject => ({
  apiVersion: barmanApi,
  kind: "ObjectStore",
  // A cluster cannot work without it, and clusters are kept.
  metadata: { name: storeName, namespace, annotations: keepAnnotation },
  spec: storeSpec(bucket),
});

const baseBackupSpec = (cluster: string) => ({
  cluster: { name: cluster },
  method: "plugin",
  pluginConfiguration: { name: pluginName },
  // A backup of a standby is complete only when the primary has archived its WAL, which can be much later.
  target: "primary",
});

export const scheduledBackup = (cluster: string, { cron }: BucketSettings): PlannedObject => ({
  apiVersion: cnpgApi,
  kind: "ScheduledBackup",
  metadata: { name: cluster, namespace },
  // The first field is the second. Without a base backup, WAL restores nothing.
  spec: { ...baseBackupSpec(cluster), schedule: `0 ${cron}`, immediate: true },
});

export const baseBackup = (cluster: string, name: string): PlannedObject => ({
  apiVersion: cnpgApi,
  kind: "Backup",
  metadata: { name, namespace },
  spec: baseBackupSpec(cluster),
});

export const plannedBackup = (cluster: Archived, bucket?: BucketSettings): PlannedBackup => ({
  name: `base backups of ${cluster.name}`,
  path: bucket === undefined ? "postgres.backup" : settingOf(bucket, "postgres.backup"),
  bucket,
  pattern: `/${folderOf(cluster)}/base/*/data.tar.gz`,
  command: "hybrid postgres backup",
  schedule: { kind: "ScheduledBackup", namespace, name: cluster.name },
});

/** Commits, and closes the WAL segment with that commit. Returns the name of the segment. */
export const closeSegment = [
  "SELECT pg_logical_emit_message(true, 'hybrid', '')",
  "SELECT pg_walfile_name(pg_switch_wal() - 1)",
] as const;

/** Minutes since the last archived WAL segment, and minutes for which the oldest other one has waited. */
export const archiveAges = `SELECT floor(extract(epoch FROM now() - last_archived_time) / 60),
  (SELECT floor(extract(epoch FROM now() - min(modification)) / 60) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready')
  FROM pg_stat_archiver`;

/** The arguments of kubectl that run a program in the primary of a cluster, as the superuser. */
export const inPrimary = (cluster: string, ...command: readonly string[]): readonly string[] => [
  "exec",
  "-i",
  "-n",
  namespace,
  `service/${cluster}-rw`,
  "-c",
  "postgres",
  "--",
  ...command,
];
