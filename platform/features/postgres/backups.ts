import { resourcesOf } from "../../../catalog/values";
import { bucketEndpointAnnotation } from "../../backups/model/archive";
import { backupFolder } from "../../../config/model/backups/destination";
import { settingOf } from "../../../config/sections/backup";
import type { BucketSettings } from "../../../config/sections/bucket";
import { keepAnnotation, type PlannedBackup } from "../../../config/model/plans/plan";
import type { PlannedObject } from "../../../base/kubernetes/object";
import type { CoreSettings } from "../../../config/sections/settings";
import { archiverSize } from "./chart";
import { cnpgApi, majorVersionOf, namespace } from "./databases";
import type { Postgres } from "./schema";

export const barmanApi = "barmancloud.cnpg.io/v1";
export const pluginName = "barman-cloud.cloudnative-pg.io";
export const storeName = "backups";

/** Has the key of the bucket. */
export const bucketSecret = { name: "bucket", namespace } as const;

/** The S3 server on each node, through which Barman reaches the bucket. `userAgent` names it in the bucket's logs. */
export const archiveServer = {
  name: "archive",
  port: 7480,
  userAgent: "rclone/hybrid-archive",
} as const;

export const archiveHost = `${archiveServer.name}.${namespace}.svc`;

/** Has Barman's login at that server. */
export const loginSecret = { name: "archive-login", user: "barman" } as const;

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

export const destinationOf = ({ bucket, prefix }: BucketSettings): string =>
  `s3://${bucket}/${prefix}`;

/** The server answers only when the bucket has the data. */
const patience = "--read-timeout=900";

/** How to reach the bucket. Without a retention policy, the plugin deletes nothing there. */
export function storeSpec(bucket: BucketSettings) {
  const key = (name: string) => ({ name: loginSecret.name, key: name });
  // The server supports no checksums of multipart uploads.
  const variables = ["AWS_REQUEST_CHECKSUM_CALCULATION", "AWS_RESPONSE_CHECKSUM_VALIDATION"];
  return {
    configuration: {
      destinationPath: destinationOf(bucket),
      endpointURL: `http://${archiveHost}:${archiveServer.port}`,
      s3Credentials: { accessKeyId: key("accessKeyId"), secretAccessKey: key("secretKey") },
      wal: { compression: "gzip", archiveAdditionalCommandArgs: [patience] },
      data: {
        compression: "gzip",
        immediateCheckpoint: true,
        // The server keeps a part in memory that arrives before its turn.
        jobs: 1,
        // It uploads at most 10,000 parts of 5 MiB to one file.
        additionalCommandArgs: [patience, "--max-archive-size=40GB"],
      },
    },
    instanceSidecarConfiguration: {
      env: variables.map((name) => ({ name, value: "when_required" })),
      resources: resourcesOf(archiverSize),
    },
  };
}

export const objectStore = (bucket: BucketSettings): PlannedObject => ({
  apiVersion: barmanApi,
  kind: "ObjectStore",
  metadata: {
    name: storeName,
    namespace,
    // A cluster cannot work without it, and clusters are kept.
    annotations: {
      ...keepAnnotation,
      [bucketEndpointAnnotation]: bucket.endpoint.replace(/\/+$/, ""),
    },
  },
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
  pattern: `/${folderOf(cluster)}/base/*/data.tar.gz*`,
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
