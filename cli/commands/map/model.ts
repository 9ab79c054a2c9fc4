import type { Bill } from "../../../config/model/cost/bill";
import { sum } from "../../../base/sum";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import { serverTypes } from "../../../config/sections/values/serverTypes";
import { sharedCluster } from "../../../platform/features/postgres/databases";

export interface MapPod {
  /** Undefined if no node takes it. */
  readonly node: string | undefined;
  readonly requestMiB: number;
  readonly isReady: boolean;
  /** The nodes on which its replacement may start. */
  readonly movesTo: readonly string[];
  /** A failed node does not release a volume, so the pod waits for it. */
  readonly hasVolume: boolean;
}

export interface MapWorkload {
  readonly name: string;
  /** `system`: operators and node agents, which the page folds. */
  readonly kind: "app" | "service" | "system";
  /** The section of the stack file that installs it. */
  readonly section?: string | undefined;
  /** Its entry in `hybrid:apps`. */
  readonly app?: string | undefined;
  /** Each pod serves only its own node. */
  readonly isPerNode: boolean;
  readonly pods: readonly MapPod[];
}

export interface MapNode {
  readonly settings: NodeSettings;
  readonly name: string;
  readonly address: string | undefined;
  /** What pods can request: the allocatable memory, or without a cluster all of it. */
  readonly capacityMiB: number;
  /** Undefined for a node that is ready, and without a cluster. */
  readonly problem?: "not ready" | "not in the cluster" | undefined;
}

/** Nodes and workloads, from the stack file or from the cluster. */
export interface Placement {
  readonly nodes: readonly MapNode[];
  readonly workloads: readonly MapWorkload[];
}

/** Everything that the page shows. */
export interface ClusterMap extends Placement {
  readonly settings: Settings;
  readonly bill: Bill;
  /** The monthly total if all servers were ordered today. Undefined if it is that of `bill`. */
  readonly eurosIfNew: number | undefined;
  /** When the cluster was read. Undefined if the placement is an estimate. */
  readonly readAt: Date | undefined;
  readonly notes: readonly string[];
}

/** The workloads with the data of the DNS zones and of Vault. */
export const quorumServices = { dns: "Galera", vault: "Vault" } as const;

/** The workload of the name servers. */
export const dnsServerName = "PowerDNS";

export const isNameServer = ({ dns }: Settings, name: string): boolean =>
  dns.nameServers.some(({ node }) => node === name);

/** The workload of a PostgreSQL cluster. */
export const databaseTitle = (cluster: string): string =>
  cluster === sharedCluster ? "PostgreSQL" : `PostgreSQL ${cluster}`;

export const sizeOf = (node: NodeSettings): { cores: number; memoryMiB: number } =>
  node.site === "home"
    ? node
    : {
        cores: serverTypes[node.serverType].cores,
        memoryMiB: serverTypes[node.serverType].memoryGiB * 1_024,
      };

export const plannedNode = (node: NodeSettings): MapNode => ({
  settings: node,
  name: node.name,
  address: node.site === "home" ? node.address : node.primaryIpv4?.address,
  capacityMiB: sizeOf(node).memoryMiB,
});

export const podsOn = ({ pods }: MapWorkload, node: string): readonly MapPod[] =>
  pods.filter((pod) => pod.node === node);

export const requestedMiB = (workloads: readonly MapWorkload[], node: string): number =>
  sum(workloads.flatMap((workload) => podsOn(workload, node)).map(({ requestMiB }) => requestMiB));

/** The names of operators, agents and exporters. */
const systemName =
  /operator|webhook|agent|external-dns|plugin|cloudnative-pg|exporter|-metrics|metrics-|prober|-galera$/;

/** The kind of a workload that the program installs. */
export const kindOf = (
  name: string,
  section: string | undefined,
  isPerNode: boolean,
): MapWorkload["kind"] =>
  section === undefined || isPerNode || systemName.test(name) ? "system" : "service";

/** The programs that consist of several workloads, by their section. */
const products: Readonly<Record<string, string>> = {
  admission: "Gatekeeper",
  gitops: "Flux",
  harbor: "Harbor",
  hubble: "Hubble",
  login: "Authentik",
  selfService: "Crossplane",
  serverless: "Knative",
};

/** The name that the page shows. The workloads of one program share it. */
export function workloadLabel({ name, kind, section = "" }: MapWorkload): string {
  if (kind !== "service" || name.startsWith("proxy-")) return name;
  // The instances of single applications.
  if (section === "postgres" && name.endsWith("-db")) return "PostgreSQL at home";
  return products[section] ?? name;
}
