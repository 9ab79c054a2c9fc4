import { partsOf } from "../../../components/talosNode/machineConfig/versions";
import type { ClusterVersions } from "../../../config/deployed/state/versions";
import { hasGpu } from "../../../config/model/nodes/labels";
import { shortSchematic } from "../../../config/model/nodes/schematicId";
import { type HeldVersions, kubernetesParts } from "../../../config/deployed/state/upgradeRun";
import { minorDistance } from "../../../base/versions";
import type { NodePart, RunningNode, SchematicChange } from "./runningVersions";

/** The versions that the stack file names. A missing one keeps what runs. */
export type UpgradeTarget = Partial<ClusterVersions>;

/** The upgrade of one part on one node. */
export interface UpgradeStep {
  readonly part: NodePart;
  readonly node: string;
  readonly from: string;
  readonly to: string;
  /** Set if a step of Talos changes the schematic. `from` and `to` may then be equal. */
  readonly schematic?: SchematicChange | undefined;
  /** The versions of the node's later parts of Kubernetes. */
  readonly held: HeldVersions;
  /** Set if a step of Talos installs nothing, and reboots its node for these changes. */
  readonly waiting?: { readonly changes: readonly string[]; readonly restartsVm: boolean };
}

export const partNames: Readonly<Record<NodePart, string>> = {
  talos: "Talos",
  apiServer: "API server",
  controllers: "controller manager and scheduler",
  kubelet: "kubelet",
};

export const versionKeyOf = (part: NodePart): keyof UpgradeTarget =>
  part === "talos" ? "talosVersion" : "kubernetesVersion";

/** Whether a step raises the minor version of Talos, and with it that of etcd. */
export const raisesEtcd = ({ part, from, to }: UpgradeStep): boolean =>
  part === "talos" && minorDistance(from, to) > 0;

export const describeChange = ({ from, to, schematic, waiting }: UpgradeStep): string =>
  waiting
    ? `for ${waiting.changes.join(", ")}`
    : [
        from === to ? to : `${from} to ${to}`,
        ...(schematic
          ? [`schematic ${shortSchematic(schematic.from)} to ${shortSchematic(schematic.to)}`]
          : []),
      ].join(", ");

export const describePart = ({ part, waiting }: UpgradeStep): string =>
  waiting ? "reboot" : partNames[part];

export const describeStep = (step: UpgradeStep): string =>
  `${step.node}: ${describePart(step)} ${describeChange(step)}`;

/** A worker tries a version first, because the quorum does not need it. A GPU may hang, so it is last. */
const rank = ({ node }: RunningNode): number =>
  2 * Number(hasGpu(node)) + Number(node.role === "controlplane");

export const inUpgradeOrder = (running: readonly RunningNode[]): readonly RunningNode[] =>
  running.toSorted((first, second) => rank(first) - rank(second));

/** The steps from the running versions to the target. Talos is first: it must support the new Kubernetes. */
export function stepsTo(
  target: UpgradeTarget,
  running: readonly RunningNode[],
): readonly UpgradeStep[] {
  const nodes = inUpgradeOrder(running);
  return (["talos", ...kubernetesParts] as const).flatMap((part, index) =>
    nodes.flatMap(({ node, versions, schematic: change }) => {
      const schematic = part === "talos" ? change : undefined;
      // A new schematic is also installed with the version that runs.
      const reinstalled = schematic && versions.talos[0];
      const to = target[versionKeyOf(part)] ?? reinstalled;
      const from = versions[part].find((version) => version !== to) ?? reinstalled;
      if (to === undefined || from === undefined) return [];
      const held = kubernetesParts
        .slice(index)
        .flatMap((later) => versions[later].map((version) => [later, version] as const));
      return { part, node: node.name, from, to, schematic, held: Object.fromEntries(held) };
    }),
  );
}

/** Parts whose version is unknown. `stepsTo` cannot plan them. */
export const unknownVersions = (running: readonly RunningNode[]): readonly string[] =>
  running.flatMap(({ node, versions }) =>
    (["talos", ...partsOf(node.role)] as const)
      .filter((part) => versions[part].length === 0)
      .map((part) => `${node.name} reports no version of its ${partNames[part]}`),
  );
