import { topologyOf } from "../../../config/model/nodes/topology";
import type { CoreSettings } from "../../../config/sections/settings";
import {
  type Alert,
  backupFailed,
  backupTooOld,
  type MonitoringRequest,
  quorumAtRisk,
} from "../monitoring/requests";
import type { Cluster } from "./clusters";
import { commonConnections, connectionLimit } from "./connections";
import { dashboard } from "./dashboard";
import { namespace, sharedCluster } from "./databases";
import type { Postgres } from "./schema";

const lastBackup = "barman_cloud_cloudnative_pg_io_last_available_backup_timestamp";
const lastFailure = "barman_cloud_cloudnative_pg_io_last_failed_backup_timestamp";
const started = "cnpg_pg_postmaster_start_time";

/** The pods of a cluster have its name and a number. */
const byCluster = (series: string): string =>
  `max by (database) (label_replace(${series}, "database", "$1", "pod", "(.+)-[0-9]+"))`;

/** Also those that are pending, or serve no metrics. */
const instances = `kube_pod_info{namespace="${namespace}",created_by_kind="Cluster"}`;

const down: Alert = {
  name: "PostgresDown",
  expr: `${byCluster(instances)} unless ${byCluster("cnpg_pg_replication_in_recovery == 0 and on (pod) cnpg_collector_up == 1")}`,
  minutes: 5,
  severity: "critical",
  summary: "The PostgreSQL cluster {{ $labels.database }} has no primary.",
};

const waitingSegments = byCluster(
  'cnpg_collector_pg_wal_archive_status{value="ready"} and on (pod) cnpg_pg_replication_in_recovery == 0',
);

const walWaits: Alert = {
  name: "WalArchiveBehind",
  expr: `${waitingSegments} > 0`,
  minutes: 30,
  severity: "critical",
  summary: "{{ $value }} WAL segments of {{ $labels.database }} wait for the bucket.",
};

/** An import can fill a disk before `walWaits` fires. 32 segments have 512 MiB. */
const walPilesUp: Alert = {
  ...walWaits,
  expr: `${waitingSegments} >= 32`,
  minutes: 1,
  labels: { backlog: "large" },
};

/** @param limits by the value of `label`, which is a regular expression */
function nearLimit(
  label: string,
  limits: readonly (readonly [string, number])[],
  summary: string,
): readonly Alert[] {
  // Standbys have connections of their own.
  const used = (value: string): string =>
    `sum by (${label}) (cnpg_backends_total{${label}=~"${value}",usename!="streaming_replica"})`;
  const expr = limits.map(([value, limit]) => `${used(value)} / ${limit} >= 0.8`).join(" or ");
  if (expr === "") return [];
  return [
    {
      name: "PostgresConnectionsHigh",
      expr,
      minutes: 5,
      severity: "warning",
      summary,
      labels: { limit: label },
    },
  ];
}

const connectionAlerts = (clusters: readonly Cluster[], own: Postgres): readonly Alert[] => [
  ...nearLimit(
    "usename",
    clusters.flatMap((cluster) =>
      cluster.databases.map(
        (database) => [database.name, connectionLimit(database, cluster, own)] as const,
      ),
    ),
    "The PostgreSQL user {{ $labels.usename }} uses {{ $value | humanizePercentage }} of its connections.",
  ),
  ...nearLimit(
    "pod",
    clusters
      .filter(({ databases }) => databases.length > 1)
      .map((cluster) => [`${cluster.name}-[0-9]+`, commonConnections(cluster, own)]),
    "{{ $value | humanizePercentage }} of the connections of {{ $labels.pod }} are in use.",
  ),
];

export function monitoringOf(
  own: Postgres,
  core: CoreSettings,
  clusters: readonly Cluster[],
): MonitoringRequest {
  const { backup } = own;
  const healthy = `sum(cnpg_collector_up{pod=~"${sharedCluster}-[0-9]+"})`;
  const newest = `${byCluster(lastBackup)} > 0 or ${byCluster(started)}`;
  const data = "PostgreSQL {{ $labels.database }}";
  const metrics = [
    "cnpg_collector_up",
    "cnpg_collector_pg_wal_archive_status",
    "cnpg_backends_total",
    "cnpg_pg_database_size_bytes",
    "cnpg_pg_replication_lag",
    "cnpg_pg_replication_in_recovery",
  ];
  return {
    targets: [
      {
        job: "postgres",
        namespace,
        labels: { "cnpg.io/podRole": "instance" },
        port: 9187,
        metrics: [...metrics, started, lastBackup, lastFailure],
      },
    ],
    dashboards: [dashboard],
    alerts: [
      down,
      ...connectionAlerts(clusters, own),
      ...quorumAtRisk("PostgreSQL", healthy, topologyOf(core).quorum.length),
      ...(backup
        ? [
            walWaits,
            walPilesUp,
            backupTooOld(data, newest, backup.cron),
            backupFailed(data, `${byCluster(lastFailure)} > ${byCluster(lastBackup)}`),
          ]
        : []),
    ],
  };
}
