import { changesFix, editFix, removalFix, settingFix } from "../fix";
import type { NodeSettings } from "../schema";
import type { Problem } from "../problem";
import { type Check, hasValidRoles, type NodeAt, nodeNames, nodesOf } from "./check";

interface Group {
  readonly count: number;
  readonly name: string;
  readonly plural: string;
  readonly includes: (candidate: NodeAt<NodeSettings>) => boolean;
}

/** Nodes for the three pods of Galera and of Vault. */
const groups: readonly Group[] = [
  { count: 2, name: "VPS", plural: "VPS", includes: ({ node }) => node.site === "vps" },
  {
    count: 1,
    name: "home worker without a GPU",
    plural: "home workers without a GPU",
    includes: ({ node }) =>
      node.site === "home" && node.role === "worker" && node.gpu === undefined,
  },
];

const isMarked = ({ node }: NodeAt<NodeSettings>): boolean => node.quorumMember === true;

/** If more nodes qualify than needed, `quorumMember` must select them, because the pods cannot move. */
function selectionProblems(
  { count, plural }: Group,
  qualified: readonly NodeAt<NodeSettings>[],
): Problem[] {
  const marked = qualified.filter(isMarked);
  if (qualified.length === count || marked.length === count) return [];
  const names = nodeNames(marked.length > 0 ? marked : qualified);
  const message = `expected quorumMember on ${count} of ${qualified.length} ${plural} with a local-path volume, got it on ${marked.length} (${names}); it selects the nodes of Galera and Vault`;
  const unmarked = qualified.filter((candidate) => !isMarked(candidate));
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

function groupProblems(group: Group, nodes: readonly NodeAt<NodeSettings>[]): Problem[] {
  const { count, name } = group;
  const candidates = nodes.filter(group.includes);
  const withoutVolume = candidates.filter(({ node }) => node.localPathGiB === 0);
  const found = candidates.length - withoutVolume.length;
  if (found >= count) {
    return selectionProblems(
      group,
      candidates.filter(({ node }) => node.localPathGiB !== 0),
    );
  }
  const [next] = withoutVolume;
  return [
    {
      path: "nodes",
      message: `expected a local-path volume on at least ${count} ${name}, got ${found} of ${candidates.length}; Galera and Vault store their data there`,
      ...(next
        ? settingFix(`${next.path}.localPathGiB`, 20)
        : editFix(`add another ${name} with localPathGiB`)),
    },
  ];
}

/** Checks that two VPS and one home worker have the volumes for Galera and Vault. */
export const quorumMembers: Check = (settings) => {
  const nodes = nodesOf(settings);
  const isValid =
    hasValidRoles(settings) && nodes.every(({ node }) => node.localPathGiB !== undefined);
  if (!isValid) return [];
  const misplaced = nodes
    .filter(isMarked)
    .filter((one) => one.node.localPathGiB === 0 || !groups.some((group) => group.includes(one)))
    .map(({ path: nodePath }): Problem => {
      const path = `${nodePath}.quorumMember`;
      const message = `expected only on a VPS or a home worker without a GPU, with localPathGiB, got true`;
      return { path, message, ...removalFix(path) };
    });
  return [...misplaced, ...groups.flatMap((group) => groupProblems(group, nodes))];
};
