import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { hasRaftStorage } from "../../../config/model/backups/destination";
import { isOwnMachine, majorityOf, topologyOf } from "../../../config/model/nodes/topology";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import { UnavailableError } from "../../base/unavailableError";
import type { NodeContext } from "../../deploy/nodes/context";
import type { DeployedNode } from "../../stack/cluster/fromState";
import { controllerOf, hasEnded, nameOf, nodeNameOf } from "../../stack/cluster/objects";
import { resourceNameOf } from "../../stack/state/resources";
import { type Holder, holdersAt } from "../../stack/vendors/attachedDisks";
import { lossRunbook } from "./verdict";

/* A surviving node that is off or hangs. It is not lost, and nothing is taken from it. */

export interface SilentNode {
  readonly node: NodeSettings;
  /** Such as `VM 200`. An existing machine has none. */
  readonly title?: string | undefined;
  /** Its vendor says so. Otherwise it may still run its pods. */
  readonly isOff: boolean;
  /** Whether it belongs to the present cluster, and not only to the former one. */
  readonly hasJoined: boolean;
  /** Its Talos API has responded, and the restore has restarted it. */
  readonly wasRestarted?: boolean;
  /** The vendor's IDs of the disks that are attached to it. Undefined if its vendor does not tell. */
  readonly disks: readonly string[] | undefined;
  /** Its pods in the present cluster, without static pods and those of DaemonSets. */
  readonly pods: readonly Pod[];
}

/** A machine in maintenance mode responds too, and takes its machine config. */
export async function unreachableOf(
  { clients }: Pick<NodeContext, "clients">,
  nodes: readonly DeployedNode[],
): Promise<readonly DeployedNode[]> {
  const answers = await Promise.all(
    nodes.map(({ address }) => clients.listEtcdMembers(address, clients.talos)),
  );
  return nodes.filter((_, index) => answers[index]?.kind === "unreachable");
}

export const registeredNodes = async ({ cluster }: NodeContext): Promise<readonly string[]> =>
  (await cluster.list("/api/v1/nodes")).map(nameOf);

/** A site can be away as a whole. Then no disk is detached there either. */
function noneIfUnavailable(error: unknown): readonly Holder[] {
  if (error instanceof UnavailableError) return [];
  throw error;
}

/** Asks the vendors and the cluster about nodes that do not respond. @param hasCluster whether its API runs */
export async function describeSilent(
  context: NodeContext,
  nodes: readonly NodeSettings[],
  hasCluster: boolean,
): Promise<readonly SilentNode[]> {
  if (nodes.length === 0) return [];
  const holders: Holder[] = [];
  for (const site of new Set(nodes.filter((node) => !isOwnMachine(node)).map(({ site }) => site)))
    holders.push(...(await holdersAt(context, site).catch(noneIfUnavailable)));
  const registered = hasCluster ? await registeredNodes(context) : [];
  const pods = hasCluster ? await context.cluster.list("/api/v1/pods") : [];
  const configured = context.resources
    .filter(({ type }) => type === resourceType.configurationApply)
    .map(resourceNameOf);
  const isPlaced = (pod: Pod): boolean =>
    !hasEnded(pod) && !["DaemonSet", "Node"].includes(controllerOf(pod)?.kind ?? "");
  return nodes.map((node) => {
    const holder = holders.find((candidate) => candidate.node?.name === node.name);
    return {
      node,
      title: holder?.title,
      isOff: holder?.isOff === true,
      hasJoined: registered.includes(node.name) && configured.includes(node.name),
      disks: isOwnMachine(node) ? [] : holder?.disks.map(({ id }) => id),
      pods: pods.filter((pod) => nodeNameOf(pod) === node.name && isPlaced(pod)),
    };
  });
}

export function stateOf({ isOff, wasRestarted }: SilentNode): string {
  if (isOff) return "is switched off";
  return wasRestarted ? "has not joined the cluster after its restart" : "does not respond";
}

export function silenceOf(silent: SilentNode): string {
  const { node, title = "" } = silent;
  // The title of a server is its name.
  const subject = title === "" || title.includes(node.name) ? node.name : `${node.name} (${title})`;
  return `${subject}: ${stateOf(silent)}`;
}

export function choicesFor({ node, isOff }: SilentNode, stack: string): string {
  const giveUp = isOwnMachine(node)
    ? `add --plan-again --lost ${node.name}`
    : "delete it, and add --plan-again";
  return [
    `${isOff ? "start" : "restart"} it, and run 'hybrid restore --stack ${stack}'.`,
    `If it will never return, ${giveUp}.`,
    `See ${lossRunbook}#a-survivor-is-off`,
  ].join("\n    ");
}

/** The problems of a new cluster in which no application can start without these nodes. */
export function indispensableNodes(
  { stack, settings }: { readonly stack: string; readonly settings: Settings },
  absent: readonly SilentNode[],
): readonly string[] {
  const { alwaysOn, quorum } = topologyOf(settings);
  const isPresent = ({ name }: NodeSettings): boolean =>
    absent.every(({ node }) => node.name !== name);
  const hasVault =
    !hasRaftStorage(settings) || quorum.filter(isPresent).length >= majorityOf(quorum);
  const lacking = [
    ...(alwaysOn.some(isPresent) ? [] : [{ nodes: alwaysOn, part: "the platform" }]),
    ...(hasVault ? [] : [{ nodes: quorum, part: "Vault" }]),
  ];
  return absent.flatMap((silent) => {
    const { part } =
      lacking.find(({ nodes }) => nodes.some(({ name }) => name === silent.node.name)) ?? {};
    const cause = `${silenceOf(silent)}, and ${part}, which all applications need, cannot run without it`;
    return part === undefined ? [] : `${cause}.\n  Fix: ${choicesFor(silent, stack)}`;
  });
}
