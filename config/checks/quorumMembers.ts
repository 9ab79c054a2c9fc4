import { changesFix, editFix, removalFix, settingFix } from "../fix";
import {
  isUntainted,
  type QuorumGroup,
  quorumGroups,
  type TopologyNode,
  topologyOf,
} from "../planning/topology";
import type { Problem } from "../problem";
import type { Site } from "../schema";
import { type Check, hasValidRoles, nodesOf } from "./check";

type Node = TopologyNode & { readonly path: string };

const kinds = {
  vps: { one: "VPS", several: "VPS" },
  home: { one: "home worker without a GPU", several: "home workers without a GPU" },
} as const;

const isMarked = ({ quorumMember }: Node): boolean => quorumMember === true;

/** If more nodes qualify than needed, `quorumMember` must select them, because the pods cannot move. */
function selectionProblems({ site, count, candidates }: QuorumGroup<Node>): Problem[] {
  const marked = candidates.filter(isMarked);
  if (candidates.length === count || marked.length === count) return [];
  const names = (marked.length > 0 ? marked : candidates).map((node) => node.name ?? node.path);
  const message = `expected quorumMember on ${count} of ${candidates.length} ${kinds[site].several} with a local-path volume, got it on ${marked.length} (${names.join(", ")}); it selects the nodes of Galera and Vault`;
  const unmarked = candidates.filter((candidate) => !isMarked(candidate));
  const [surplus] = marked;
  const fix =
    marked.length > count && surplus !== undefined
      ? removalFix(`${surplus.path}.quorumMember`)
      : changesFix(
          unmarked
            .slice(0, count - marked.length)
            .map(({ path }) => ({ path: `${path}.quorumMember`, value: true })),
        );
  return [{ path: "nodes", message, ...fix }];
}

function volumeProblems(nodes: readonly Node[], site: Site, count: number): Problem[] {
  const atSite = nodes.filter((node) => node.site === site);
  const candidates = atSite.filter(isUntainted);
  const withoutVolume = candidates.filter(({ localPathGiB }) => localPathGiB === 0);
  const found = candidates.length - withoutVolume.length;
  if (found >= count) return [];
  const kind = count > 1 ? kinds[site].several : kinds[site].one;
  const [next] = withoutVolume;
  const hasTainted = atSite.some((node) => !isUntainted(node) && node.gpu === undefined);
  const combined = hasTainted ? ", or give a control plane 'workloads: true' and localPathGiB" : "";
  return [
    {
      path: "nodes",
      message: `expected a local-path volume on at least ${count} ${kind}, got ${found} of ${candidates.length}; Galera and Vault store their data there`,
      ...(next
        ? settingFix(`${next.path}.localPathGiB`, 20)
        : editFix(`add another ${kinds[site].one} with localPathGiB${combined}`)),
    },
  ];
}

/** The volumes that three members lack, in the layout that the nodes come closest to. */
function threeMemberProblems(nodes: readonly Node[], core: Site): Problem[] {
  const other = core === "vps" ? "home" : "vps";
  const inCore = nodes.filter((node) => node.site === core && isUntainted(node));
  const staysInCore =
    !nodes.some(({ site }) => site === other) ||
    (inCore.length >= 3 && !nodes.some((node) => node.site === other && node.localPathGiB !== 0));
  return staysInCore
    ? volumeProblems(nodes, core, 3)
    : [...volumeProblems(nodes, core, 2), ...volumeProblems(nodes, other, 1)];
}

function misplacedMarks(nodes: readonly Node[], core: Site): Problem[] {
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
  const misplaced = misplacedMarks(nodes, core);
  const selections = quorumGroups(nodes, core).flatMap(selectionProblems);
  if (quorum.length === 3) return [...misplaced, ...selections];
  const marked = nodes.filter(isMarked);
  const isSelected = marked.length === 1 && quorum.some(({ name }) => name === marked[0]?.name);
  const needsThree =
    nodes.filter(({ role }) => role === "controlplane").length > 1 ||
    marked.length - misplaced.length > Number(marked.some(({ site }) => site === core));
  if (needsThree && !isSelected) return [...misplaced, ...threeMemberProblems(nodes, core)];
  return [...misplaced, ...(quorum.length === 0 ? volumeProblems(nodes, core, 1) : selections)];
};
