import { ApiError, isNotFound } from "../../../components/kubernetes/connection";
import { isReady } from "../../../components/kubernetes/readiness";
import { recordName, recordNamespace } from "../../../config/base/pulumi/restoreRun";
import { backupNamespace } from "../../../config/model/backups/server";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../config/base/json";
import { tenantLabel } from "../../../config/base/kubernetes/tenantLabel";
import { namespace as databaseNamespace } from "../../../features/postgres/databases";
import { groupBy } from "../../base/groupBy";
import { once } from "../../base/once";
import {
  databasesPath,
  findNamed,
  labelOf,
  nameOf,
  namespaceOf,
} from "../../stack/cluster/objects";
import type { ClusterReader } from "../pods/podReport";
import type { Exports } from "../../../config/model/apps/shares";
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
const dispensable: readonly ListName[] = ["restores", "kills", "heartbeats"];

/** A kubelet renews its Lease every 10 seconds, and its node is ready for 50 more. */
const toleratedSkewSeconds = 90;

type Lists = Readonly<Record<ListName, readonly JsonObject[]>>;

/** The objects of a cluster at one moment. */
export class Snapshot {
  readonly #byNamespace = once((list: ListName) => groupBy(this.lists[list], namespaceOf));

  public constructor(
    public readonly lists: Lists,
    /** Why a list could not be read. It is then empty. */
    public readonly unread: Readonly<Partial<Record<ListName, string>>>,
    /** In milliseconds. */
    public readonly time: number,
    public readonly disks: readonly DiskUse[] = [],
  ) {}

  public in(namespace: string, list: ListName): readonly JsonObject[] {
    return this.#byNamespace(list).get(namespace) ?? [];
  }

  public readonly isOfTenant = (namespace: string): boolean =>
    labelOf(findNamed(this.lists.namespaces, namespace), tenantLabel) !== "";

  /** The seconds by which the clock of a ready node is ahead of this machine. 0 for a small difference. */
  public skewOf(name: string): number {
    const node = findNamed(this.lists.nodes, name);
    const lease = findNamed(this.lists.heartbeats, name);
    const skew = (Date.parse(textAt(lease, "spec", "renewTime")) - this.time) / 1_000;
    return isReady(node) && Math.abs(skew) > toleratedSkewSeconds ? skew : 0;
  }

  /** Infinite for an empty timestamp. @param node whose clock has written it; by default a control plane */
  public secondsSince(timestamp: string, node = this.#controlPlane()): number {
    if (timestamp === "") return Infinity;
    return (this.time - Date.parse(timestamp)) / 1_000 + this.skewOf(node);
  }

  #controlPlane(): string {
    const label = "node-role.kubernetes.io/control-plane";
    return nameOf(
      this.lists.nodes.find((one) => isReady(one) && label in objectAt(one, "metadata", "labels")),
    );
  }
}

/** Reads each kind with one request for all namespaces, and the use of the disks with one for each node. */
export async function readSnapshot(api: ClusterReader, exports: Exports = {}): Promise<Snapshot> {
  const unread: Partial<Record<ListName, string>> = {};
  const read = once(async (name: ListName): Promise<readonly JsonObject[]> => {
    const fieldSelector = selectors[name];
    const query = fieldSelector === undefined ? {} : { fieldSelector };
    try {
      return objectsAt(await api.ask({ method: "GET", path: listPaths[name], query }), "items");
    } catch (error) {
      if (name in required || !(error instanceof ApiError)) throw error;
      if (!isNotFound(error) && !dispensable.includes(name)) unread[name] = error.message;
      return [];
    }
  });
  const names = Object.keys(listPaths) as ListName[];
  const [lists, ...disks] = await Promise.all([
    Promise.all(names.map(async (name) => [name, await read(name)])),
    Promise.all([read("nodes"), read("claims")]).then((both) => readDisks(api, ...both)),
    read("pods").then((pods) => readShares(api, pods, exports)),
  ]);
  return new Snapshot(Object.fromEntries(lists) as Lists, unread, Date.now(), disks.flat());
}
