import type { InstalledChart } from "../../../catalog/chart";
import { type DataEntry, savedIn } from "../../../config/model/backups/dataEntry";
import type { EnabledSection } from "../../plans/feature";
import type {
  AppExtension,
  Plan,
  PlannedFixedSetting,
  PlannedPods,
  PlannedRelease,
} from "../../../config/model/plans/plan";
import { namesOf } from "../../../config/model/plans/planObjects";
import type { PlannedObject } from "../../../base/kubernetes/object";
import type { Received } from "../../plans/requests";
import type { App } from "../../apps/model/apps";
import { placementOf, withReplicas } from "../../../config/model/nodes/placement";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { CoreSettings } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import { monitored } from "../monitoring/requests";
import { objectStore, plannedBackup, scheduledBackup } from "./backups";
import {
  archiverSize,
  archiveServerSize,
  barmanCloud,
  cloudNativePg,
  operatorVersion,
} from "./chart";
import { type Cluster, clusterObject, clustersOf, networkPolicy } from "./clusters";
import { burstWarnings, roleConnections } from "./connections";
import {
  appDatabase,
  cnpgApi,
  connectionOf,
  type Database,
  majorVersionOf,
  namespace,
  passwordSecret,
  sharedCluster,
} from "./databases";
import { drainObjects } from "./drains";
import { databaseSecret } from "./requests";
import { monitoringOf } from "./monitoring";
import { fullDiskRunbook } from "./reserve";
import { type DatabaseKey, type Postgres, refusals } from "./schema";

const localeOf = ({ locale = "C.UTF-8" }: Database): string => locale;

function release(chart: InstalledChart, core: CoreSettings, values: object = {}): PlannedRelease {
  const placement = placementOf(core);
  const spread = {
    topologyKey: "kubernetes.io/hostname",
    labelSelector: { matchLabels: { "app.kubernetes.io/name": chart.name } },
    // Otherwise a rolling update with one pod on each node could never start.
    matchLabelKeys: ["pod-template-hash"],
  };
  return {
    chart,
    values: withReplicas(chart, placement, {
      ...values,
      nodeSelector: onSite(placement.core),
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [spread] } },
    }),
  };
}

/** The operator starts no failover without the plugin, of which only a leader would answer and become ready. */
const withoutLeader = { additionalArgs: ["--leader-elect=false"] };

/** Deleting these objects drops neither the user nor the database. */
function databaseObjects(
  database: Database,
  cluster: Cluster,
  own: Postgres,
): readonly PlannedObject[] {
  const { app, name, extensions = [] } = database;
  const annotations = {
    "pulumi.com/waitFor": "jsonpath={.status.applied}=true",
    "pulumi.com/timeoutSeconds": "180",
  };
  const head = { apiVersion: cnpgApi, metadata: { name: app, namespace, annotations } };
  const inCluster = { name, cluster: { name: cluster.name } };
  const names = new Set(
    extensions.map((extension) => (extension === "pgvector" ? "vector" : extension)),
  );
  return [
    {
      ...head,
      kind: "DatabaseRole",
      spec: {
        ...inCluster,
        login: true,
        ...roleConnections(database, cluster, own),
        passwordSecret: { name: passwordSecret(database) },
        databaseRoleReclaimPolicy: "retain",
      },
    },
    {
      ...head,
      kind: "Database",
      spec: {
        ...inCluster,
        owner: name,
        // Only this template allows another locale.
        template: "template0",
        encoding: "UTF8",
        locale: localeOf(database),
        extensions: [...names].map((extension) => ({ name: extension, ensure: "present" })),
        databaseReclaimPolicy: "retain",
      },
    },
  ];
}

const fixed = (
  key: keyof typeof refusals,
  value: string | number,
  owner?: Database,
): PlannedFixedSetting => ({
  path: owner ? `${owner.app}.${key}` : key,
  ...(owner && {
    writtenAt: owner.path.endsWith(".database") ? `${owner.path}.${key}` : owner.path,
  }),
  value,
  reason: refusals[key].reason,
  steps: refusals[key].steps,
});

const siteSpellings = { "the shared cluster": "shared", home: "home" };

function fixedSettingsOf(cluster: Cluster, own: Postgres): readonly PlannedFixedSetting[] {
  const owner = cluster.name === sharedCluster ? undefined : cluster.databases[0];
  const version = fixed("image", `PostgreSQL ${String(majorVersionOf(cluster.image))}`, owner);
  return [
    ...cluster.databases.flatMap((database) => [
      {
        ...fixed("site", database.site ?? "the shared cluster", database),
        ...(database.path.endsWith(".database") && { spellings: siteSpellings }),
      },
      fixed("locale", localeOf(database), database),
    ]),
    ...(own.majorUpgrade ? [] : [{ writtenAt: "postgres.image", ...version }]),
    ...(owner
      ? [{ ...fixed("sizeGiB", cluster.storage.sizeGiB, owner), mayGrow: true as const }]
      : []),
  ];
}

const podsOf = ({ name, memoryMiB }: Cluster, { backup }: Postgres): PlannedPods => ({
  name: name === sharedCluster ? "PostgreSQL" : `PostgreSQL ${name}`,
  placement: name === sharedCluster ? "members" : "home",
  size: {
    requestMiB: memoryMiB + (backup ? archiverSize.requestMiB : 0),
    limitMiB: memoryMiB + (backup ? archiverSize.limitMiB : 0),
  },
});

const archiveServers = (clusters: number): PlannedPods => ({
  name: "encryption of PostgreSQL's archive",
  placement: "every",
  size: archiveServerSize(clusters),
});

const dataOf = ({ name, databases, storage }: Cluster, own: Postgres): readonly DataEntry[] =>
  databases.map(({ app }) => ({
    name: `database of ${app}`,
    kind: "database",
    namespace: app,
    // The volumes of the shared cluster have no limit.
    ...(name !== sharedCluster && { sizeGiB: storage.sizeGiB }),
    backup: savedIn(own.backup, "postgres.backup", {
      by: "barman",
      restore: "hybrid postgres restore",
    }),
  }));

function summaryOf({ name, databases }: Cluster, settings: CoreSettings): readonly string[] {
  const apps = databases.map(({ app }) => app);
  if (name !== sharedCluster) return [`${apps.join(", ")}: one instance of its own, at home`];
  const { quorum, core } = topologyOf(settings);
  const nodes = quorum.map((node) => node.name).join(", ");
  const dependent = settings.apps.filter(
    (app) => core === "vps" && app.access === "home" && apps.includes(app.name),
  );
  return [
    `${apps.join(", ") || "no database yet"}: the shared cluster on ${nodes}`,
    ...dependent.map(
      (app) =>
        `${app.name} has 'access: home', but its database is on a VPS: it fails while the internet is down. 'database: {site: home}' avoids that`,
    ),
  ];
}

/** An instance that writes at all closes a segment of 16 MiB every five minutes. */
const unwatchedWal = `If the bucket refuses uploads, WAL fills the disk by 4.5 GiB a day, and PostgreSQL stops. Only hybrid:monitoring would alert you (${fullDiskRunbook})`;

export function planPostgres(
  own: Postgres,
  core: CoreSettings,
  requests: Received<"postgres">,
  enabled?: readonly EnabledSection[],
): Plan {
  const clusters = clustersOf(own, core, requests);
  const { backup } = own;
  const hasAlerts = enabled?.some(({ key }) => key === "monitoring") ?? false;
  const namespaces = [cloudNativePg.namespace, namespace];
  const restricted = { "pod-security.kubernetes.io/enforce": "restricted" };
  const objectsOf = (cluster: Cluster): readonly PlannedObject[] => [
    clusterObject(cluster, own),
    ...cluster.databases.flatMap((database) => databaseObjects(database, cluster, own)),
    ...(backup ? [scheduledBackup(cluster.name, backup)] : []),
  ];
  return {
    namespaces,
    namespaceLabels: Object.fromEntries(namespaces.map((name) => [name, restricted])),
    prerequisites: clusters.flatMap((cluster) => [
      networkPolicy(cluster),
      ...drainObjects(cluster),
    ]),
    releases: [
      release(cloudNativePg, core, { image: { tag: operatorVersion } }),
      ...(backup ? [release(barmanCloud, core, withoutLeader)] : []),
    ],
    objects: [...(backup ? [objectStore(backup)] : []), ...clusters.flatMap(objectsOf)],
    // They follow the shared cluster, whose update finds a bad image without an outage.
    branches: clusters.flatMap((cluster) => {
      const [database] = cluster.databases;
      if (database?.site === undefined) return [];
      return { objects: namesOf(objectsOf(cluster)), onlyFor: database.app };
    }),
    isIndependentOfVault: true,
    data: clusters.flatMap((cluster) => dataOf(cluster, own)),
    backups: clusters.map((cluster) => plannedBackup(cluster, backup)),
    asks: monitored(monitoringOf(own, core, clusters), enabled),
    operatorPods: [
      ...clusters.map((cluster) => podsOf(cluster, own)),
      ...(backup ? [archiveServers(clusters.length)] : []),
    ],
    fixedSettings: clusters.flatMap((cluster) => fixedSettingsOf(cluster, own)),
    warnings: clusters.flatMap((cluster) => burstWarnings(cluster, own)),
    summary: [
      ...clusters.flatMap((cluster) => summaryOf(cluster, core)),
      ...(backup && clusters.length > 0 && !hasAlerts ? [unwatchedWal] : []),
    ],
    kept: "PostgreSQL keeps running with all databases, without failover and backups (docs/applications/data.md#remove-a-database).",
  };
}

/** The variables of libpq, a URL, and the way to the cluster. */
export function connectApp(app: App & DatabaseKey): AppExtension | undefined {
  const database = appDatabase(app);
  if (database === undefined) return undefined;
  const { host, port, username, podLabels } = connectionOf({ ...database, namespace: app.name });
  return {
    env: { PGHOST: host, PGPORT: String(port), PGDATABASE: username, PGUSER: username },
    secrets: {
      PGPASSWORD: { name: databaseSecret, key: "password" },
      DATABASE_URL: { name: databaseSecret, key: "url" },
    },
    egress: [{ namespace, labels: podLabels, port }],
  };
}
