import { keepAnnotation } from "../../../config/model/plans/plan";
import { receivedBy } from "../../plans/requests";
import type { JsonObject } from "../../../base/json";
import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { topologyOf } from "../../../config/model/nodes/topology";
import { volumeClassOf } from "../../../config/model/storage/volumeClasses";
import type { CoreSettings, Settings } from "../../../config/sections/settings";
import { onSite, siteLabelKey } from "../../../config/names/siteLabel";
import { archiverOf } from "./backups";
import { cloudNativePg, images } from "./chart";
import { reservedConnections } from "./connections";
import {
  cnpgApi,
  type Database,
  databasesOf,
  namespace,
  podLabels,
  port,
  sharedCluster,
} from "./databases";
import { reserveAnnotation } from "./reserve";
import type { Postgres } from "./schema";

/** A primary with its standbys. */
export interface Cluster {
  readonly name: string;
  readonly instances: number;
  readonly image: string;
  readonly memoryMiB: number;
  readonly libraries?: readonly string[] | undefined;
  readonly storage: { readonly storageClass: string; readonly sizeGiB: number };
  /** Selects its nodes, as a part of `affinity`. */
  readonly nodes: JsonObject;
  readonly databases: readonly Database[];
}

const term = (key: string, values: readonly string[]) => ({
  matchExpressions: [{ key, operator: "In", values }],
});

function shared(
  { memoryMiB, image = images.postgres }: Postgres,
  settings: CoreSettings,
  databases: Database[],
): Cluster {
  const { quorum, core } = topologyOf(settings);
  const names = quorum.map(({ name }) => name);
  return {
    name: sharedCluster,
    instances: quorum.length,
    image,
    memoryMiB,
    // This class neither enforces a size nor can change it.
    storage: { storageClass: "local-path", sizeGiB: 1 },
    nodes: {
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: {
          nodeSelectorTerms: [term("kubernetes.io/hostname", names)],
        },
        // The first instance becomes the primary.
        preferredDuringSchedulingIgnoredDuringExecution: [
          { weight: 100, preference: term(siteLabelKey, [core]) },
        ],
      },
    },
    databases,
  };
}

const dedicated = (database: Database, core: CoreSettings): Cluster => ({
  name: database.cluster,
  instances: 1,
  image: database.image ?? images.postgres,
  memoryMiB: database.memoryMiB ?? 512,
  libraries: database.libraries,
  storage: { storageClass: volumeClassOf(core, "home"), sizeGiB: database.sizeGiB ?? 10 },
  nodes: { nodeSelector: onSite("home") },
  databases: [database],
});

/** The shared cluster is omitted if each user has an instance of its own. */
export function clustersOf(
  own: Postgres,
  core: Settings,
  requests = receivedBy("postgres", core),
): readonly Cluster[] {
  const databases = databasesOf(core, requests);
  const inShared = databases.filter(({ site }) => site === undefined);
  const others = databases
    .filter(({ site }) => site !== undefined)
    .map((database) => dedicated(database, core));
  const hasShared = inShared.length > 0 || others.length + requests.length === 0;
  return [...(hasShared ? [shared(own, core, inShared)] : []), ...others];
}

/** The application whose own instance it is. A restore of such a cluster delays nothing else. */
export const appOf = ({ databases: [only] }: Cluster): string | undefined =>
  only?.site && only.path.endsWith(".database") ? only.app : undefined;

/** A commit waits for one standby. A failover happens only if the new primary has every such commit. */
const synchronous = { method: "any", number: 1, dataDurability: "required", failoverQuorum: true };

/** An instance keeps running while its node is disconnected. */
const tolerations = ["not-ready", "unreachable"].map((reason) => ({
  key: `node.kubernetes.io/${reason}`,
  operator: "Exists",
  effect: "NoExecute",
}));

export function clusterObject(cluster: Cluster, own: Postgres): PlannedObject {
  const { name, instances, memoryMiB, libraries = [], storage } = cluster;
  const memory = `${memoryMiB}Mi`;
  const isReplicated = instances > 1;
  const reserved = reservedConnections(cluster, own);
  return {
    apiVersion: cnpgApi,
    kind: "Cluster",
    metadata: {
      name,
      namespace,
      annotations: {
        ...keepAnnotation,
        ...reserveAnnotation(cluster.image),
        "pulumi.com/waitFor": "condition=Ready",
      },
    },
    spec: {
      instances,
      imageName: cluster.image,
      // The operator's budget would block the drain of the primary's node. drains.ts has ours.
      enablePDB: false,
      // A switchover by the operator can lose acknowledged writes.
      primaryUpdateMethod: "restart",
      // Connection pools never disconnect, and no new connection is accepted meanwhile.
      smartShutdownTimeout: 5,
      resources: { requests: { cpu: "100m", memory }, limits: { memory } },
      storage: { storageClass: storage.storageClass, size: `${storage.sizeGiB}Gi` },
      affinity: { ...cluster.nodes, podAntiAffinityType: "required", tolerations },
      ...(own.backup && { plugins: [archiverOf(cluster)] }),
      postgresql: {
        parameters: {
          max_connections: String(own.maxConnections),
          ...(reserved > 0 && { reserved_connections: String(reserved) }),
          shared_buffers: `${Math.floor(memoryMiB / 4)}MB`,
          effective_cache_size: `${Math.floor(memoryMiB / 2)}MB`,
          // Without a limit, an absent standby fills the disks of the others.
          max_slot_wal_keep_size: "4GB",
          // Only a standby needs archived WAL. The first value is the default of the operator.
          wal_keep_size: isReplicated ? "512MB" : "0",
        },
        // Each user reaches only the database of its name. The operator's default rule comes last, and allows all.
        pg_hba: ["host sameuser all all scram-sha-256", "host all all all reject"],
        ...(libraries.length > 0 && { shared_preload_libraries: libraries }),
        ...(isReplicated && { synchronous }),
      },
    },
  };
}

const inNamespaces = (...names: readonly string[]) => ({
  namespaceSelector: term("kubernetes.io/metadata.name", names),
});

/**
 * Only its applications, its own instances and the operator reach a cluster.
 *
 * @param peer another cluster, whose instances replace its own
 */
export function networkPolicy({ name, databases }: Cluster, peer = name): PlannedObject {
  const podSelector = { matchLabels: podLabels(name) };
  const sql = { protocol: "TCP", port };
  const status = { protocol: "TCP", port: 8000 };
  const apps = databases.map(({ app }) => app);
  return kubernetesObject({
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name, namespace, annotations: keepAnnotation },
    spec: {
      podSelector,
      policyTypes: ["Ingress"],
      ingress: [
        { from: [{ podSelector: { matchLabels: podLabels(peer) } }], ports: [sql, status] },
        { from: [inNamespaces(cloudNativePg.namespace)], ports: [status] },
        ...(apps.length === 0 ? [] : [{ from: [inNamespaces(...apps)], ports: [sql] }]),
      ],
    },
  });
}
