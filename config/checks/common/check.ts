import { allNodes } from "../../model/nodes/allNodes";
import { isUntainted, topologyOf } from "../../model/nodes/topology";
import type { Problem } from "../../problems/problem";
import type {
  AppEntrySettings,
  CoreSettings,
  HomeNodeSettings,
  NodeSettings,
  Settings,
  Site,
  VpsNodeSettings,
} from "../../sections/settings";
import type { ValidParts } from "../../sections/values/validParts";

/** The valid parts of the settings. A feature has its plan once its section and the core match the schema. */
export type PartialSettings = ValidParts<CoreSettings> &
  Pick<Settings, "features"> & {
    /** Set in the settings that a check gets. */
    readonly appReader?: AppReader;
    readonly addedWorkers?: ValidParts<CoreSettings>["nodes"];
  };

/** An application with its path in the stack file. */
interface AppAt<App> {
  readonly path: string;
  readonly app: App;
}

/** What the checks of the core read of an application with all its defaults. */
export interface PlacedApp {
  readonly name: string;
  readonly site: Site;
  readonly hostnames: readonly string[];
  readonly volumes: Readonly<Record<string, number>>;
  readonly skipBackup?: readonly string[] | undefined;
}

/** One pod of an application. */
export interface AppPod {
  readonly path: string;
  readonly requestsMiB: number;
  readonly limitsMiB: number;
  readonly usesGpu?: boolean;
}

/** Only the platform can resolve an application, so it reads them for the checks of the core. */
export interface AppReader {
  /** The applications that have a valid name, each with its valid keys. */
  entries(settings: PartialSettings): readonly AppAt<AppEntrySettings>[];
  /** The applications whose site is known. */
  resolved(settings: PartialSettings): readonly AppAt<PlacedApp>[];
  pods(settings: PartialSettings, site: Site): readonly AppPod[];
}

/** Finds settings that contradict each other. It ignores invalid ones, which `schemaProblems` reports. `written` has no defaults. */
export type Check = (
  settings: PartialSettings,
  written?: Readonly<Record<string, unknown>>,
) => readonly Problem[];

/** A node with its path in the stack file. */
export interface NodeAt<Node> {
  readonly path: string;
  readonly node: ValidParts<Node>;
}

/** Every node that runs, the added workers included. */
export function nodesOf(settings: PartialSettings): NodeAt<NodeSettings>[] {
  return allNodes(settings).flatMap((node, index) =>
    node ? [{ path: `nodes[${index}]`, node }] : [],
  );
}

/** For a check of what follows `nodes` alone, such as a quorum. */
export const withoutWorkers = (settings: PartialSettings): PartialSettings => ({
  ...settings,
  addedWorkers: [],
});

export function vpsNodesOf(settings: PartialSettings): NodeAt<VpsNodeSettings>[] {
  return nodesOf(settings).flatMap(({ path, node }) =>
    node.site === "vps" ? [{ path, node }] : [],
  );
}

export function homeNodesOf(settings: PartialSettings): NodeAt<HomeNodeSettings>[] {
  return nodesOf(settings).flatMap(({ path, node }) =>
    node.site === "home" ? [{ path, node }] : [],
  );
}

/** For a problem that a node solves by giving the cluster a site, or a place for workloads there. */
export const firstOfSite = { onlyListedCan: "be the first node of a site that runs workloads" };

/** For a problem of a setting that names a node which the settings lack. */
export const namedNode = { onlyListedCan: "be named here" };

/** Whether site and role of every node are valid, so that nodes can be counted. */
export function hasValidRoles({ nodes }: PartialSettings): boolean {
  if (nodes === undefined || nodes.length === 0) return false;
  return nodes.every((node) => node?.site !== undefined && node.role !== undefined);
}

/** False only if it is certain that no node at home runs workloads. */
export const runsWorkloadsAtHome = (settings: PartialSettings): boolean =>
  !hasValidRoles(settings) ||
  homeNodesOf(withoutWorkers(settings)).some(({ node }) => isUntainted(node));

/** The nodes that run Galera and Vault; none if a setting that selects them is invalid. */
export function quorumNodesOf(
  settings: PartialSettings,
): readonly { readonly name: string; readonly site: string; readonly localPathGiB: number }[] {
  if (!hasValidRoles(settings)) return [];
  const nodes = nodesOf(withoutWorkers(settings)).flatMap(({ node }) => {
    const { name, site, localPathGiB } = node;
    if (name === undefined || site === undefined || localPathGiB === undefined) return [];
    return [{ ...node, name, site, localPathGiB }];
  });
  const { cluster } = settings;
  return nodes.length === settings.nodes?.length ? topologyOf({ cluster, nodes }).quorum : [];
}

/** Names of nodes for a message. */
export function nodeNames(nodes: readonly NodeAt<NodeSettings>[]): string {
  return nodes.map(({ path, node }) => node.name ?? path).join(", ");
}
