import { changesFix, editFix, removalFix, settingFix } from "../../problems/fix";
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
import { type Check, hasValidRoles, nodesOf } from "../common/check";

type Node = TopologyNode & { readonly path: string };

/** The nodes, and what the messages call their users. */
interface Cluster {
  readonly nodes: readonly Node[];
  readonly core: Site;
  readonly hasGalera: boolean;
  readonly hasVault: boolean;
}

/** The nodes of a site that can be members. A control plane at home usually can only in the core site. */
function kindOf({ core }: Cluster, site: Site, count: number): string {
  if (site === "vps") return "VPS";
  return `home ${core === "home" ? "node" : "worker"}${count > 1 ? "s" : ""} without a GPU`;
}

const isMarked = ({ quorumMember }: Node): boolean => quorumMember === true;

const markingFix = (nodes: readonly Node[]) =>
  changesFix(nodes.map(({ path }) => ({ path: `${path}.quorumMember`, value: true })));

/** If more nodes qualify than needed, `quorumMember` must select them, because the pods cannot move. */
function selectionProblems(cluster: Cluster, group: QuorumGroup<Node>): Problem[] {
  const { site, count, candidates } = group;
  const marked = candidates.filter(isMarked);
  if (candidates.length === count || marked.length === count) return [];
  const names = (marked.length > 0 ? marked : candidates).map((node) => node.name ?? node.path);
  const message = `expected quorumMember on ${count} of ${candidates.length} ${kindOf(cluster, site, 2)} with a local-path volume, got it on ${marked.length} (${names.join(", ")}); it selects the nodes of ${cluster.hasGalera ? "Galera and Vault" : "Vault"}`;
  const unmarked = candidates.filter((candidate) => !isMarked(candidate));
  const [surplus] = marked;
  const fix =
    marked.length > count && surplus !== undefined
      ? removalFix(`${surplus.path}.quorumMember`)
      : markingFix(unmarked.slice(0, count - marked.length));
  return [{ path: "nodes", message, ...fix }];
}

/** Three control planes with volumes were the members before the other site was added. Their pods stay. */
function formerMemberProblems(cluster: Cluster, groups: readonly QuorumGroup<Node>[]): Problem[] {
  // A name server needs a Galera node on its VPS.
  if (cluster.hasGalera && cluster.core === "home") return [];
  const { candidates = [] } = groups.find(({ count }) => count === 2) ?? {};
  const areControlPlanes = candidates.every(({ role }) => role === "controlplane");
  if (candidates.length !== 3 || !areControlPlanes || cluster.nodes.some(isMarked)) return [];
  const count = groups.flatMap((group) => group.candidates).length;
  const message = `expected quorumMember on 3 of ${count} nodes with a local-path volume, got it on 0; it selects the nodes of Vault`;
  return [{ path: "nodes", message, ...markingFix(candidates) }];
}

function volumeProblems(cluster: Cluster, site: Site, count: number): Problem[] {
  const atSite = cluster.nodes.filter((node) => node.site === site);
  const candidates = atSite.filter(isUntainted);
  const withoutVolume = candidates.filter(({ localPathGiB }) => localPathGiB === 0);
  const found = candidates.length - withoutVolume.length;
  if (found >= count) return [];
  const withVault = cluster.hasGalera
    ? "Galera and Vault store their data"
    : "Vault stores its data";
  const reason = cluster.hasVault ? withVault : "databases store their data";
  const [next] = withoutVolume;
  const hasTainted = atSite.some((node) => !isUntainted(node) && node.gpu === undefined);
  const combined = hasTainted ? ", or give a control plane 'workloads: true' and localPathGiB" : "";
  return [
    {
      path: "nodes",
      message: `expected a local-path volume on at least ${count} ${kindOf(cluster, site, count)}, got ${found} of ${candidates.length}; ${reason} there`,
      ...(next
        ? settingFix(`${next.path}.localPathGiB`, 20)
        : editFix(`add another ${kindOf(cluster, site, 1)} with localPathGiB${combined}`)),
    },
  ];
}

/** The volumes that three members lack, in the layout that the nodes come closest to. */
function threeMemberProblems(cluster: Cluster): Problem[] {
  const { nodes, core } = cluster;
  const other = core === "vps" ? "home" : "vps";
  const inCore = nodes.filter((node) => node.site === core && isUntainted(node));
  const staysInCore =
    !nodes.some(({ site }) => site === other) ||
    (inCore.length >= 3 && !nodes.some((node) => node.site === other && node.localPathGiB !== 0));
  return staysInCore
    ? volumeProblems(cluster, core, 3)
    : [...volumeProblems(cluster, core, 2), ...volumeProblems(cluster, other, 1)];
}

function misplacedMarks({ nodes, core }: Cluster): Problem[] {
  const groups = quorumGroups(nodes, core);
  return nodes.filter(isMarked).flatMap((node): Problem[] => {
    const path = `${node.path}.quorumMember`;
    if (!isUntainted(node) || node.localPathGiB === 0) {
      const message =
        "expected only on a node that runs workloads, with localPathGiB and without a GPU, got true";
      return [{ path, message, ...removalFix(path) }];
    }
    if (groups.some(({ site, count }) => site === node.site || count === 1)) return [];
    const message = `expected on three nodes, got it on three of site ${core} and on this one`;
    return [{ path, message, ...removalFix(path) }];
  });
}

/**
 * Checks the volumes of Galera and Vault. A cluster with several control planes needs three, unless
 * `quorumMember` selects a single node.
 */
export const quorumMembers: Check = (settings) => {
  const nodes = nodesOf(settings).map(({ path, node }): Node => ({ ...node, path }));
  const { core, quorum, alwaysOn, api } = topologyOf(settings);
  const isValid = hasValidRoles(settings) && nodes.every((node) => node.localPathGiB !== undefined);
  // Other checks report a core site without a control plane, or without a node for workloads.
  if (!isValid || alwaysOn.length === 0 || api.length === 0) return [];
  const hasVault = settings.vault?.external === undefined;
  const cluster = { nodes, core, hasGalera: settings.dns?.zones?.length !== 0, hasVault };
  const hasMembers =
    cluster.hasGalera || installedPods(settings).some(({ placement }) => placement === "members");
  if (!hasMembers) return [];
  const misplaced = misplacedMarks(cluster);
  const groups = quorumGroups(nodes, core);
  const former = formerMemberProblems(cluster, groups);
  const selections =
    former.length > 0 ? former : groups.flatMap((group) => selectionProblems(cluster, group));
  if (quorum.length === 3) return [...misplaced, ...selections];
  const marked = nodes.filter(isMarked);
  const isSelected = marked.length === 1 && quorum.some(({ name }) => name === marked[0]?.name);
  const needsThree =
    nodes.filter(({ role }) => role === "controlplane").length > 1 ||
    marked.length - misplaced.length > Number(marked.some(({ site }) => site === core));
  if (needsThree && !isSelected) return [...misplaced, ...threeMemberProblems(cluster)];
  return [...misplaced, ...(quorum.length === 0 ? volumeProblems(cluster, core, 1) : selections)];
};
