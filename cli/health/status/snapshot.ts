import { ApiError, isNotFound } from "../../../components/shared/kubernetes/connection";
import type {
  ConfigMap,
  CronJob,
  DaemonSet,
  Deployment,
  Event,
  Job,
  Lease,
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  Service,
  StatefulSet,
} from "../../../base/kubernetes/kinds/builtIn";
import type { Certificate, Challenge } from "../../../base/kubernetes/kinds/certManager";
import type {
  PostgresCluster,
  PostgresDatabase,
} from "../../../base/kubernetes/kinds/cloudNativePg";
import type { FluxObject } from "../../../base/kubernetes/kinds/flux";
import type { Gateway, GatewayClass, HttpRoute } from "../../../base/kubernetes/kinds/gatewayApi";
import type { KnativeService } from "../../../base/kubernetes/kinds/knative";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { recordName, recordNamespace } from "../../../config/run/restoreRun";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import { type JsonObject, objectsAt } from "../../../base/json";
import { tenantLabel } from "../../../config/names/tenantLabel";
import { namespace as databaseNamespace } from "../../../platform/features/postgres/databases";
import { once } from "../../base/once";
import { databasesPath, findNamed, labelOf, namespaceOf } from "../../stack/cluster/objects";
import type { ClusterReader } from "../pods/podReport";
import type { Exports } from "../../../config/model/storage/shares";
import { Clocks, type Timing } from "./clocks";
import { type DiskUse, readDisks, readShares } from "./disks";

/** Without one of these, there is no judgement. */
const required = {
  nodes: "/api/v1/nodes",
  namespaces: "/api/v1/namespaces",
  pods: "/api/v1/pods",
  deployments: "/apis/apps/v1/deployments",
  statefulSets: "/apis/apps/v1/statefulsets",
  daemonSets: "/apis/apps/v1/daemonsets",
  cronJobs: "/apis/batch/v1/cronjobs",
  jobs: "/apis/batch/v1/jobs",
  claims: "/api/v1/persistentvolumeclaims",
  volumes: "/api/v1/persistentvolumes",
} as const;

const gatewayApi = "/apis/gateway.networking.k8s.io/v1";
const fluxSources = "/apis/source.toolkit.fluxcd.io/v1";

/** A kind that the cluster lacks has no objects. */
const optional = {
  warnings: "/api/v1/events",
  kills: "/api/v1/events",
  heartbeats: "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases",
  systemLeases: "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases",
  services: "/api/v1/services",
  gateways: `${gatewayApi}/gateways`,
  gatewayClasses: `${gatewayApi}/gatewayclasses`,
  policies: "/apis/cilium.io/v2/ciliumnetworkpolicies",
  appDatabases: `/apis/postgresql.cnpg.io/v1/namespaces/${databaseNamespace}/databases`,
  backupReports: `/api/v1/namespaces/${backupNamespace}/configmaps`,
  restores: `/api/v1/namespaces/${recordNamespace}/configmaps`,
  routes: `${gatewayApi}/httproutes`,
  certificates: "/apis/cert-manager.io/v1/certificates",
  challenges: "/apis/acme.cert-manager.io/v1/challenges",
  databases: databasesPath,
  knativeServices: "/apis/serving.knative.dev/v1/services",
  kustomizations: "/apis/kustomize.toolkit.fluxcd.io/v1/kustomizations",
  helmReleases: "/apis/helm.toolkit.fluxcd.io/v2/helmreleases",
  gitRepositories: `${fluxSources}/gitrepositories`,
  ociRepositories: `${fluxSources}/ocirepositories`,
  helmRepositories: `${fluxSources}/helmrepositories`,
  helmCharts: `${fluxSources}/helmcharts`,
  buckets: `${fluxSources}/buckets`,
} as const;

export const listPaths = { ...required, ...optional } as const;

export type ListName = keyof typeof listPaths;

const selectors: Readonly<Partial<Record<ListName, string>>> = {
  warnings: "type=Warning",
  kills: "reason=Killing",
  restores: `metadata.name=${recordName}`,
};

/** These only change the advice or a note, so a role may lack them. */
const dispensable: readonly ListName[] = ["restores", "kills", "heartbeats", "systemLeases"];

/** How the lists were read. */
interface Reading extends Timing {
  /** The role may list no Lease, so a cluster that stores nothing goes unnoticed. */
  readonly lacksLeases?: boolean;
}

/** The kind of the objects in each list. */
interface Kinds {
  nodes: Node;
  namespaces: Namespace;
  pods: Pod;
  deployments: Deployment;
  statefulSets: StatefulSet;
  daemonSets: DaemonSet;
  cronJobs: CronJob;
  jobs: Job;
  claims: PersistentVolumeClaim;
  volumes: PersistentVolume;
  warnings: Event;
  kills: Event;
  heartbeats: Lease;
  systemLeases: Lease;
  services: Service;
  gateways: Gateway;
  gatewayClasses: GatewayClass;
  policies: KubernetesObject;
  appDatabases: PostgresDatabase;
  backupReports: ConfigMap;
  restores: ConfigMap;
  routes: HttpRoute;
  certificates: Certificate;
  challenges: Challenge;
  databases: PostgresCluster;
  knativeServices: KnativeService;
  kustomizations: FluxObject;
  helmReleases: FluxObject;
  gitRepositories: FluxObject;
  ociRepositories: FluxObject;
  helmRepositories: FluxObject;
  helmCharts: FluxObject;
  buckets: FluxObject;
}

export type Lists = { readonly [List in ListName]: readonly Kinds[List][] };

/** The objects of a cluster at one moment. */
export class Snapshot {
  public readonly clocks: Clocks;
  readonly #byNamespace = once((list: ListName) => {
    const objects: readonly KubernetesObject[] = this.lists[list];
    return Map.groupBy(objects, namespaceOf);
  });

  public constructor(
    public readonly lists: Lists,
    /** Why a list could not be read. It is then empty. */
    public readonly unread: Readonly<Partial<Record<ListName, string>>>,
    /** In milliseconds. */
    public readonly time: number,
    public readonly disks: readonly DiskUse[] = [],
    public readonly reading: Reading = {},
  ) {
    this.clocks = new Clocks(lists, time, reading);
  }

  public in<List extends ListName>(namespace: string, list: List): readonly Kinds[List][] {
    const objects: readonly KubernetesObject[] = this.#byNamespace(list).get(namespace) ?? [];
    return objects as readonly Kinds[List][];
  }

  public readonly isOfTenant = (namespace: string): boolean =>
    labelOf(findNamed(this.lists.namespaces, namespace), tenantLabel) !== "";

  /** Infinite without a timestamp. @param node whose clock has written it; by default the API server */
  public secondsSince(timestamp: string | undefined, node?: string): number {
    return this.clocks.secondsSince(timestamp, node);
  }
}

/** Reads each kind with one request for all namespaces, and the use of the disks with one for each node. */
export async function readSnapshot(api: ClusterReader, exports: Exports = {}): Promise<Snapshot> {
  const unread: Partial<Record<ListName, string>> = {};
  const refused = new Set<ListName>();
  const read = once(async (name: ListName): Promise<readonly JsonObject[]> => {
    const fieldSelector = selectors[name];
    const query = fieldSelector === undefined ? {} : { fieldSelector };
    try {
      return objectsAt(await api.ask({ method: "GET", path: listPaths[name], query }), "items");
    } catch (error) {
      if (name in required || !(error instanceof ApiError)) throw error;
      if (!isNotFound(error)) refused.add(name);
      if (!isNotFound(error) && !dispensable.includes(name)) unread[name] = error.message;
      return [];
    }
  });
  const names = Object.keys(listPaths) as ListName[];
  const startedAt = Date.now();
  const [serverAheadSeconds, lists, ...disks] = await Promise.all([
    api.serverTime?.().then((time) => time && (time - Date.now()) / 1_000),
    Promise.all(names.map(async (name) => [name, await read(name)])),
    Promise.all([read("nodes"), read("claims")]).then((both) => readDisks(api, ...both)),
    read("pods").then((pods) => readShares(api, pods, exports)),
  ]);
  const time = Date.now();
  return new Snapshot(Object.fromEntries(lists) as Lists, unread, time, disks.flat(), {
    serverAheadSeconds,
    seconds: (time - startedAt) / 1_000,
    lacksLeases: refused.has("heartbeats") && refused.has("systemLeases"),
  });
}
