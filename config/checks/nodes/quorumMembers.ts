import { changesFix, editFix, type Fix, removalFix, settingFix } from "../../problems/fix";
import { installedPods } from "../../model/cluster/memory";
import {
  isUntainted,
  type QuorumGroup,
  quorumGroups,
  type TopologyNode,
  topologyOf,
} from "../../model/nodes/topology";
import type { Problem } from "../../problems/problem";
import type { Site } from "../../sections/settings";
import {
  type Check,
  hasValidRoles,
  nodesOf,
  type PartialSettings,
  withoutWorkers,
} from "../common/check";

type Node = TopologyNode & { readonly path: string };

/** The nodes, and what the messages call their users. */
interface Cluster {
  readonly nodes: readonly Node[];
  readonly core: Site;
  readonly hasGalera: boolean;
  readonly hasVault: boolean;
}

const isMarked = ({ quorumMember }: Node): boolean => quorumMember === true;
const isControlPlane = ({ role }: Node): boolean => role === "controlplane";
const hasVolume = ({ localPathGiB }: Node): boolean => localPathGiB !== 0;

const nodesAt = ({ nodes }: Cluster, site: Site): readonly Node[] =>
  nodes.filter((node) => node.site === site);

/** The nodes of a site that can be members. A control plane at home usually can only in the core site. */
function kindOf({ core }: Cluster, site: Site, count: number): string {
  if (site === "vps") return "VPS";
  const noun = core === "home" ? "node" : "worker";
  const plural = count > 1 ? "s" : "";
  return `home ${noun}${plural} without a GPU`;
}

const markingFix = (nodes: readonly Node[]): Fix =>
  changesFix(nodes.map(({ path }) => ({ path: `${path}.quorumMember`, value: true })));

/** Removes one mark too many, or adds the missing ones. */
function selectionFix({ count, candidates }: QuorumGroup<Node>): Fix {
  const marked = candidates.filter(isMarked);
  const [first] = marked;
  if (first !== undefined && marked.length > count) return removalFix(`${first.path}.quorumMember`);
  const unmarked = candidates.filter((node) => !isMarked(node));
  return markingFix(unmarked.slice(0, count - marked.length));
}

/** If more nodes qualify than needed, `quorumMember` must select them, because the pods cannot move. */
function groupProblems(cluster: Cluster, group: QuorumGroup<Node>): Problem[] {
  const { site, count, candidates } = group;
  const marked = candidates.filter(isMarked);
  if (candidates.length === count || marked.length === count) return [];
  const listed = marked.length > 0 ? marked : candidates;
  const names = listed.map((node) => node.name ?? node.path).join(", ");
  const users = cluster.hasGalera ? "Galera and Vault" : "Vault";
  const message = `expected quorumMember on ${count} of ${candidates.length} ${kindOf(cluster, site, 2)} with a local-path volume, got it on ${marked.length} (${names}); it selects the nodes of ${users}`;
  return [{ path: "nodes", message, ...selectionFix(group) }];
}

/** Three control planes with volumes were the members before the other site was added. Their pods stay. */
function formerMembers(
  cluster: Cluster,
  groups: readonly QuorumGroup<Node>[],
): readonly Node[] | undefined {
  // A name server needs a Galera node on its VPS.
  if (cluster.hasGalera && cluster.core === "home") return undefined;
  if (cluster.nodes.some(isMarked)) return undefined;
  const inCore = groups.find(({ count }) => count === 2)?.candidates ?? [];
  return inCore.length === 3 && inCore.every(isControlPlane) ? inCore : undefined;
}

function selectionProblems(cluster: Cluster): Problem[] {
  const groups = quorumGroups(cluster.nodes, cluster.core);
  const former = formerMembers(cluster, groups);
  if (former === undefined) return groups.flatMap((group) => groupProblems(cluster, group));
  const count = groups.flatMap((group) => group.candidates).length;
  const message = `expected quorumMember on 3 of ${count} nodes with a local-path volume, got it on 0; it selects the nodes of Vault`;
  return [{ path: "nodes", message, ...markingFix(former) }];
}

function reasonForVolumes({ hasGalera, hasVault }: Cluster): string {
  if (!hasVault) return "databases store their data";
  return hasGalera ? "Galera and Vault store their data" : "Vault stores its data";
}

/** Gives a volume to a node of the site, or else asks for another node. */
function volumeFix(cluster: Cluster, site: Site): Fix {
  const atSite = nodesAt(cluster, site);
  const withoutVolume = atSite.filter(isUntainted).find((node) => !hasVolume(node));
  if (withoutVolume !== undefined) return settingFix(`${withoutVolume.path}.localPathGiB`, 20);
  const addNode = `add another ${kindOf(cluster, site, 1)} with localPathGiB`;
  const hasTaintedControlPlane = atSite.some(
    (node) => !isUntainted(node) && node.gpu === undefined,
  );
  if (!hasTaintedControlPlane) return editFix(addNode);
  return editFix(`${addNode}, or give a control plane 'workloads: true' and localPathGiB`);
}

function volumeProblems(cluster: Cluster, site: Site, count: number): Problem[] {
  const candidates = nodesAt(cluster, site).filter(isUntainted);
  const found = candidates.filter(hasVolume).length;
  if (found >= count) return [];
  const message = `expected a local-path volume on at least ${count} ${kindOf(cluster, site, count)}, got ${found} of ${candidates.length}; ${reasonForVolumes(cluster)} there`;
  return [
    {
      path: "nodes",
      message,
      ...volumeFix(cluster, site),
      onlyListedCan: "be a member of a quorum",
    },
  ];
}

/** The volumes that three members lack, in the layout that the nodes come closest to. */
function threeMemberProblems(cluster: Cluster): Problem[] {
  const { core } = cluster;
  const otherSite = core === "vps" ? "home" : "vps";
  const outsideCore = nodesAt(cluster, otherSite);
  const fitsInCore = nodesAt(cluster, core).filter(isUntainted).length >= 3;
  const staysInCore = outsideCore.length === 0 || (fitsInCore && !outsideCore.some(hasVolume));
  if (staysInCore) return volumeProblems(cluster, core, 3);
  return [...volumeProblems(cluster, core, 2), ...volumeProblems(cluster, otherSite, 1)];
}

function misplacedMarks({ nodes, core }: Cluster): Problem[] {
  const groups = quorumGroups(nodes, core);
  return nodes.filter(isMarked).flatMap((node): Problem[] => {
    const path = `${node.path}.quorumMember`;
    if (!isUntainted(node) || !hasVolume(node)) {
      const message =
        "expected only on a node that runs workloads, with localPathGiB and without a GPU, got true";
      return [{ path, message, ...removalFix(path) }];
    }
    const canBeMember = groups.some(({ site, count }) => site === node.site || count === 1);
    if (canBeMember) return [];
    const message = `expected on three nodes, got it on three of site ${core} and on this one`;
    return [{ path, message, ...removalFix(path) }];
  });
}

/** Whether the nodes ask for three members. @param quorum the members that the topology has found */
function needsThreeMembers(
  cluster: Cluster,
  quorum: readonly Pick<TopologyNode, "name">[],
): boolean {
  const { nodes, core } = cluster;
  const marked = nodes.filter(isMarked);
  const selectsSingleNode =
    marked.length === 1 && quorum.some(({ name }) => name === marked[0]?.name);
  if (selectsSingleNode) return false;
  if (nodes.filter(isControlPlane).length > 1) return true;
  // A single member explains one mark, and only in the core site.
  const validMarks = marked.length - misplacedMarks(cluster).length;
  const explainedMarks = marked.some(({ site }) => site === core) ? 1 : 0;
  return validMarks > explainedMarks;
}

function memberProblems(
  cluster: Cluster,
  quorum: readonly Pick<TopologyNode, "name">[],
): Problem[] {
  if (quorum.length === 3) return selectionProblems(cluster);
  if (needsThreeMembers(cluster, quorum)) return threeMemberProblems(cluster);
  if (quorum.length === 0) return volumeProblems(cluster, cluster.core, 1);
  return selectionProblems(cluster);
}

const hasPodsOnMembers = (settings: PartialSettings): boolean =>
  installedPods(settings).some(({ placement }) => placement === "members");

/**
 * Checks the volumes of Galera and Vault. A cluster with several control planes needs three, unless
 * `quorumMember` selects a single node.
 */
export const quorumMembers: Check = (settings) => {
  const nodes = nodesOf(withoutWorkers(settings)).map(({ path, node }): Node => ({
    ...node,
    path,
  }));
  const { core, quorum, alwaysOn, api } = topologyOf(settings);
  const isValid = hasValidRoles(settings) && nodes.every((node) => node.localPathGiB !== undefined);
  // Other checks report a core site without a control plane, or without a node for workloads.
  const hasCoreNodes = alwaysOn.length > 0 && api.length > 0;
  if (!isValid || !hasCoreNodes) return [];

  const hasGalera = settings.dns?.zones?.length !== 0;
  if (!hasGalera && !hasPodsOnMembers(settings)) return [];
  const cluster = { nodes, core, hasGalera, hasVault: settings.vault?.external === undefined };
  return [...misplacedMarks(cluster), ...memberProblems(cluster, quorum)];
};
