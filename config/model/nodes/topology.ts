import type { MachineSettings } from "../../sections/machine";
import type { HomeNodeSettings, NodeSettings, Role, Site } from "../../sections/settings";
import { allNodes } from "./allNodes";

/*
 * The shape of a cluster, derived from its nodes. Checks, components, features, rules, commands and the lab read it
 * here. Every key of the input is optional, so that the valid parts of a stack file are enough.
 */

/** The keys of a node that decide its place in the cluster. */
export interface TopologyNode {
  readonly name?: string | undefined;
  readonly site?: Site | undefined;
  readonly role?: Role | undefined;
  readonly workloads?: boolean | undefined;
  readonly localPathGiB?: number | undefined;
  readonly quorumMember?: boolean | undefined;
  readonly host?: string | undefined;
  readonly gpu?: unknown;
  readonly machine?: unknown;
}

/** Who makes the machine of a node. `nobody`: it exists already. */
export type Vendor = "hetzner" | "proxmox" | "nobody";

export function vendorOf({ site, machine }: TopologyNode): Vendor {
  if (site === "vps") return "hetzner";
  return machine === undefined ? "proxmox" : "nobody";
}

/** A node on an existing machine. */
export type MachineNode = HomeNodeSettings & { readonly machine: MachineSettings };

export const isVm = <Node extends TopologyNode>(
  node: Node | undefined,
): node is Node & { readonly site: "home"; readonly machine?: undefined } =>
  node?.site === "home" && vendorOf(node) === "proxmox";

export const isOwnMachine = (node: NodeSettings | undefined): node is MachineNode =>
  node !== undefined && vendorOf(node) === "nobody";

/** Whether a stack has a node of a vendor. */
export const hasVendor = (
  { nodes = [] }: Pick<TopologySettings, "nodes">,
  vendor: Vendor,
): boolean => nodes.some((node) => node?.site !== undefined && vendorOf(node) === vendor);

/** Whether a stack needs the account of a site: Hetzner's for `vps`, Proxmox's for `home`. */
export const hasAccountAt = (settings: Pick<TopologySettings, "nodes">, site: Site): boolean =>
  hasVendor(settings, site === "vps" ? "hetzner" : "proxmox");

type Maybe<Keys> = { readonly [Key in keyof Keys]?: Keys[Key] | undefined };

export type TopologySettings<Node extends TopologyNode = TopologyNode> = Maybe<{
  nodes: readonly (Node | undefined)[];
  addedWorkers: readonly (Node | undefined)[];
  cluster: Maybe<{ name: string; core: Site }>;
  sites: Maybe<{ home: Maybe<{ proxmox: Maybe<{ node: string; ha: boolean }> }> }>;
  gateway: Maybe<{ hostnames: unknown; address: string }>;
  apps: readonly (Maybe<{ name: string; access: string; hostname: unknown }> | undefined)[];
}>;

/** Where traffic from clients enters the cluster. */
export interface Entry<Node> {
  readonly site: Site;
  /** `hostNetwork`: each node listens on its own address. `l2`: one of them announces `address` in the LAN. */
  readonly mode: "hostNetwork" | "l2";
  readonly nodes: readonly Node[];
  readonly address?: string;
}

/** Nodes that fail together. */
export interface FailureDomain<Node> {
  readonly kind: "vps" | "host" | "machine" | "site";
  readonly name: string;
  readonly nodes: readonly Node[];
}

/** Lists of nodes have the order of the stack file, except `quorum`. */
export interface Topology<Node> {
  /** The sites with nodes. */
  readonly sites: readonly Site[];
  /** The site with the majority of etcd. The cluster survives the loss of the other one. */
  readonly core: Site;
  /** The nodes of `core` that run workloads, without GPU nodes. Operators run there. */
  readonly alwaysOn: readonly Node[];
  /** Replicas of an operator: two, or one if `alwaysOn` has one node. */
  readonly replicas: 1 | 2;
  /** The home nodes that run workloads, without GPU nodes; if there is none, `alwaysOn`. */
  readonly bulk: readonly Node[];
  /** The site of `bulk`: the default site of applications, and of the default StorageClass. */
  readonly bulkSite: Site;
  /** The control planes of `core`. Administrators and the program use their API servers. */
  readonly api: readonly Node[];
  /** The VPS; without one, `alwaysOn`. */
  readonly entry: Entry<Node>;
  /** The nodes of the home proxy. Empty unless an application with `access: home` has a host name. */
  readonly homeEntry: readonly Node[];
  /** The nodes of Vault and Galera, three or one: those of `core` first, each site sorted by name. */
  readonly quorum: readonly Node[];
  /** The Proxmox hosts on which VMs are created. */
  readonly hosts: readonly string[];
  /** Each VPS, each Proxmox host, each existing machine, and each site. Only these have the added workers. */
  readonly domains: readonly FailureDomain<Node>[];
}

/** Whether a node has no control plane taint. The default does not depend on other nodes. */
export const runsWorkloads = ({ workloads, site, role }: TopologyNode): boolean =>
  workloads ?? !(site === "home" && role === "controlplane");

/** Whether pods without tolerations run on a node. */
export const isUntainted = (node: TopologyNode): boolean =>
  runsWorkloads(node) && node.gpu === undefined;

/** The Proxmox host on which the VM of a home node is created. */
export function hostOf(
  node: TopologyNode,
  sites: { readonly home: { readonly proxmox: { readonly node: string } } },
): string;
export function hostOf(node: TopologyNode, sites: TopologySettings["sites"]): string | undefined;
export function hostOf(node: TopologyNode, sites: TopologySettings["sites"]): string | undefined {
  return node.host ?? sites?.home?.proxmox?.node;
}

/** Whether a stack has a node at a site. */
export const hasSite = ({ nodes = [] }: Pick<TopologySettings, "nodes">, site: Site): boolean =>
  nodes.some((node) => node?.site === site);

/** The members that a Raft or Galera cluster of this size needs. */
export const majorityOf = (members: number | readonly unknown[]): number =>
  Math.floor((typeof members === "number" ? members : members.length) / 2) + 1;

/** Some members of `quorum`, and the nodes from which they are selected. */
export interface QuorumGroup<Node> {
  readonly site: Site;
  readonly count: number;
  readonly candidates: readonly Node[];
}

const isMarked = ({ quorumMember }: TopologyNode): boolean => quorumMember === true;

/**
 * Two nodes of the core and one of the other site; else three of the core; else one. Three marked nodes of the
 * core stay the members when the other site is added.
 */
export function quorumGroups<Node extends TopologyNode>(
  nodes: readonly Node[],
  core: Site,
): readonly QuorumGroup<Node>[] {
  const group = (site: Site, count: number): QuorumGroup<Node> => ({
    site,
    count,
    candidates: nodes.filter(
      (node) => node.site === site && isUntainted(node) && (node.localPathGiB ?? 0) > 0,
    ),
  });
  const three = group(core, 3);
  const other = group(core === "vps" ? "home" : "vps", 1);
  if (three.candidates.filter(isMarked).length >= 3) return [three];
  if (three.candidates.length >= 2 && other.candidates.length > 0) return [group(core, 2), other];
  return three.candidates.length >= 3 ? [three] : [group(core, 1)];
}

/** Sorted by name, so that the order in the stack file has no effect. */
function membersOf<Node extends TopologyNode>({ count, candidates }: QuorumGroup<Node>): Node[] {
  const marked = candidates.filter(isMarked);
  return (marked.length >= count ? marked : candidates)
    .slice(0, count)
    .sort((left, right) => ((left.name ?? "") < (right.name ?? "") ? -1 : 1));
}

/** An added worker fails with its host and its site, although it has no other place in the topology. */
function failureDomains<Node extends TopologyNode>(
  settings: TopologySettings<Node>,
  sites: readonly Site[],
): readonly FailureDomain<Node>[] {
  const nodes = allNodes(settings).filter((node) => node !== undefined);
  const alone = (kind: "vps" | "machine", vendor: Vendor): FailureDomain<Node>[] =>
    nodes
      .filter((node) => node.site !== undefined && vendorOf(node) === vendor)
      .map((node) => ({ kind, name: node.name ?? "", nodes: [node] }));
  const byHost = Map.groupBy(nodes.filter(isVm), (node) => hostOf(node, settings.sites));
  return [
    ...alone("vps", "hetzner"),
    ...[...byHost].flatMap(([name, vms]): FailureDomain<Node>[] =>
      name === undefined ? [] : [{ kind: "host", name, nodes: vms }],
    ),
    ...alone("machine", "nobody"),
    ...sites.map((name): FailureDomain<Node> => ({
      kind: "site",
      name,
      nodes: nodes.filter((node) => node.site === name),
    })),
  ];
}

/** The topology of settings, or of their valid parts. Its lists hold the given node objects. */
export function topologyOf<Node extends TopologyNode>(
  settings: TopologySettings<Node>,
): Topology<Node> {
  const nodes = (settings.nodes ?? []).filter((node) => node !== undefined);
  const at = (site: Site): Node[] => nodes.filter((node) => node.site === site);
  const controlPlanesAt = (site: Site): Node[] =>
    at(site).filter(({ role }) => role === "controlplane");
  const sites = (["vps", "home"] as const).filter((site) => at(site).length > 0);
  const core = settings.cluster?.core ?? (controlPlanesAt("vps").length > 0 ? "vps" : "home");
  const alwaysOn = at(core).filter(isUntainted);
  const atHome = at("home").filter(isUntainted);
  const address = settings.gateway?.address;
  const entryAtHome: Entry<Node> =
    address === undefined
      ? { site: "home", mode: "hostNetwork", nodes: alwaysOn }
      : { site: "home", mode: "l2", nodes: alwaysOn, address };
  const entry: Entry<Node> = sites.includes("vps")
    ? { site: "vps", mode: "hostNetwork", nodes: at("vps") }
    : entryAtHome;
  const needsHomeEntry = (settings.apps ?? []).some(
    (app) => app?.access === "home" && app.hostname !== undefined,
  );
  const vms = nodes.filter(isVm);
  const hosts = [...new Set(vms.flatMap((node) => hostOf(node, settings.sites) ?? []))];
  return {
    sites,
    core,
    alwaysOn,
    replicas: alwaysOn.length > 1 ? 2 : 1,
    bulk: atHome.length > 0 ? atHome : alwaysOn,
    bulkSite: atHome.length > 0 ? "home" : core,
    api: controlPlanesAt(core),
    entry,
    homeEntry: needsHomeEntry ? atHome : [],
    quorum: quorumGroups(nodes, core).flatMap(membersOf),
    hosts,
    domains: failureDomains(settings, sites),
  };
}
