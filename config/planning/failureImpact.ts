import type { NodeSettings } from "../schema";
import { isUntainted, majorityOf, type TopologyNode, topologyOf } from "./topology";

/** Nodes and connections that have failed. */
export interface Failure {
  readonly nodes?: readonly string[];
  /** Pairs of nodes without a KubeSpan connection. */
  readonly links?: readonly (readonly [string, string])[];
  /** True if all connections between the two sites have failed. */
  readonly siteLink?: boolean;
}

/** The parts of the cluster that still run after a failure. */
interface FailureImpact {
  /** Connected etcd members. */
  readonly etcdMembers: number;
  readonly etcdHasQuorum: boolean;
  /** Control planes whose API server accepts writes. */
  readonly writableOn: readonly string[];
  /** VPS nodes that receive public traffic. */
  readonly ingressOn: readonly string[];
  /** VPS nodes that answer DNS queries. PowerDNS reads from the Galera node on the same VPS. */
  readonly dnsOn: readonly string[];
  /** Connected Galera nodes. */
  readonly databaseMembers: number;
  readonly databaseIsWritable: boolean;
  /** Applications of the home site. `unmanaged`: the pods run, but Kubernetes neither reschedules nor changes them. */
  readonly homePods: "managed" | "unmanaged" | "down";
}

type IsConnected = (from: NodeSettings, to: NodeSettings) => boolean;

const namesOf = (nodes: readonly NodeSettings[]): string[] => nodes.map(({ name }) => name);

/** Whether applications of the home site can run on a node. */
export const runsHomeApps = (node: TopologyNode): boolean =>
  node.site === "home" && isUntainted(node);

/** The nodes that run the pods of Galera and Vault, if `cluster.core` is not set. */
export const quorumNodes = <Node extends TopologyNode>(nodes: readonly Node[]): readonly Node[] =>
  topologyOf({ nodes }).quorum;

/** KubeSpan connects each pair of nodes directly. No third node relays traffic for a failed connection. */
function connectivity({ nodes = [], links = [], siteLink = false }: Failure): IsConnected {
  return (from, to) =>
    !nodes.includes(from.name) &&
    !nodes.includes(to.name) &&
    !(siteLink && from.site !== to.site) &&
    !links.some((link) => from !== to && link.includes(from.name) && link.includes(to.name));
}

/** The members that the best connected member can reach, itself included. */
function largestGroup(
  members: readonly NodeSettings[],
  isConnected: IsConnected,
): readonly NodeSettings[] {
  return members
    .map((leader) => members.filter((member) => isConnected(leader, member)))
    .reduce((largest, group) => (group.length > largest.length ? group : largest), []);
}

/** Calculates which parts of the cluster still run after a failure. */
export function failureImpact(nodes: readonly NodeSettings[], failure: Failure): FailureImpact {
  const isConnected = connectivity(failure);
  const running = nodes.filter((node) => isConnected(node, node));
  const controlPlanes = nodes.filter(({ role }) => role === "controlplane");
  const etcd = largestGroup(controlPlanes, isConnected);
  const etcdHasQuorum = etcd.length >= majorityOf(controlPlanes);
  const writable = etcdHasQuorum ? etcd : [];
  const galera = quorumNodes(nodes);
  const connectedGalera = largestGroup(galera, isConnected);
  const homeWorkers = running.filter(runsHomeApps);
  const isManaged = homeWorkers.some((node) =>
    writable.some((member) => isConnected(node, member)),
  );
  const publicNodes = namesOf(running.filter(({ site }) => site === "vps"));
  return {
    etcdMembers: etcd.length,
    etcdHasQuorum,
    writableOn: namesOf(writable),
    ingressOn: publicNodes,
    dnsOn: publicNodes,
    databaseMembers: connectedGalera.length,
    databaseIsWritable: connectedGalera.length >= majorityOf(galera),
    homePods: homeWorkers.length === 0 ? "down" : isManaged ? "managed" : "unmanaged",
  };
}

/** The texts are part of the stack output `survival`, so they do not change. */
function summarize({
  etcdHasQuorum,
  ingressOn,
  databaseIsWritable,
  homePods,
}: FailureImpact): string {
  return [
    `cluster ${etcdHasQuorum ? "up" : "DOWN"}`,
    `ingress ${ingressOn.length > 0 ? `on ${ingressOn.join(", ")}` : "DOWN"}`,
    `services of three members ${databaseIsWritable ? "keep" : "LOSE"} quorum`,
    `home pods ${homePods}`,
  ].join("; ");
}

/** The impact of the failure of each node, of each site and of the connection between the sites. */
export function failureImpactSummary(
  nodes: readonly NodeSettings[],
): Readonly<Record<string, string>> {
  const onSite = (site: NodeSettings["site"]): string[] =>
    namesOf(nodes.filter((node) => node.site === site));
  const failures: readonly (readonly [string, Failure])[] = [
    ...nodes.map(({ name }) => [name, { nodes: [name] }] as const),
    ["every VPS", { nodes: onSite("vps") }],
    ["home", { nodes: onSite("home") }],
    ["the link between the sites", { siteLink: true }],
  ];
  return Object.fromEntries(
    failures.map(([name, failure]) => [name, summarize(failureImpact(nodes, failure))]),
  );
}
