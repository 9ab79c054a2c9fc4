import { FixableError } from "../../../base/fixableError";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../base/messageOf";
import { hasGpu } from "../../../config/model/nodes/labels";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { Settings } from "../../../config/sections/settings";
import type { Cluster } from "../../stack/cluster/cluster";
import { nodeNameOf } from "../../stack/cluster/objects";
import type { NodeContext } from "./context";
import {
  type Instances,
  isSynchronous,
  listInstances,
  restoreSynchronousNumber,
  standbyOutside,
  successorOf,
  switchOver,
} from "./postgres";
import { talosctl } from "./programs";

/*
 * What precedes each cordon or reboot of a running node. A command prints `risksOf` before its question. Then it calls
 * `rebootNodes`, `cordonNodes` or `drain`, each of which prepares the nodes.
 */

/** The nodes that a command is about to stop, by name. */
export interface PlannedStop {
  /** Their pods keep running. */
  readonly cordoned?: readonly string[];
  /** They reboot, or are reset or deleted. */
  readonly rebooted?: readonly string[];
}

export const gpuRisk = "its GPU may hang after a reboot, until the Proxmox host restarts";

export const gpuRisksOf = (settings: Settings, rebooted: readonly string[]): readonly string[] =>
  allNodes(settings)
    .filter((node) => hasGpu(node) && rebooted.includes(node.name))
    .map(({ name }) => `${name}: ${gpuRisk} (docs/features/inference.md#prepare-the-host).`);

const runsOn = (pod: Pod | undefined, nodeNames: readonly string[]): pod is Pod =>
  pod !== undefined && nodeNames.includes(nodeNameOf(pod));

/** What follows if a primary stays on a node that stops. @param otherNodes those of its standbys that do not stop */
function impactOfStaying(isRebooted: boolean, otherNodes: readonly string[]): string {
  if (isRebooted) return "writes stop until a standby has taken over, or the node is back";
  if (otherNodes.length === 0) return "the cordon does not restart it";
  return `${otherNodes.join(", ")} is cordoned too, so that no acknowledged write is lost`;
}

async function risksOfDatabase(
  context: Pick<NodeContext, "cluster" | "settings">,
  { name, primary, standbys }: Instances,
  { cordoned = [], rebooted = [] }: PlannedStop,
): Promise<readonly string[]> {
  const stopping = [...cordoned, ...rebooted];
  if (!runsOn(primary, stopping) || standbys.length === 0) return [];
  const successor = await successorOf(context, primary, standbys, stopping);
  const otherNodes = standbys.map(nodeNameOf).filter((node) => ![...stopping, ""].includes(node));
  const impact = impactOfStaying(runsOn(primary, rebooted), otherNodes);
  const [subject, node] = [`PostgreSQL ${name}`, nodeNameOf(primary)];
  if ("obstacle" in successor)
    return [
      `${subject}: its primary stays on ${node}, because ${successor.obstacle}.`,
      `  So ${impact}.`,
    ];
  return [
    `${subject}: its primary moves from ${node} to ${nodeNameOf(successor.standby)}, and writes pause.`,
    `  If the move fails, ${impact}.`,
  ];
}

/** Without the cluster, only the stack file says where the primary can be. */
function risksOfUnknownPrimary(settings: Settings, stop: PlannedStop): readonly string[] {
  const members = topologyOf(settings).quorum.map(({ name }) => name);
  const isReplicated =
    members.length > 1 && settings.features?.some(({ key }) => key === "postgres") === true;
  const stopping = [...(stop.cordoned ?? []), ...(stop.rebooted ?? [])];
  const affected = members.filter((name) => stopping.includes(name));
  if (!isReplicated || affected.length === 0) return [];
  return [
    "PostgreSQL: its primary cannot be moved without the Kubernetes API.",
    `  Writes can stop while ${affected.join(", ")} is out of service. Acknowledged writes stay on the disks.`,
  ];
}

/**
 * The lines to print before the question. It only reads, and never fails.
 *
 * @param cluster undefined if no API server of these nodes runs
 */
export async function risksOf(
  settings: Settings,
  cluster: Cluster | undefined,
  stop: PlannedStop,
): Promise<readonly string[]> {
  const ofDatabases = async (): Promise<readonly string[]> => {
    if (cluster === undefined) return risksOfUnknownPrimary(settings, stop);
    const context = { settings, cluster: cluster.impatient };
    const databases = await listInstances(context);
    const risks = databases.map((database) => risksOfDatabase(context, database, stop));
    return (await Promise.all(risks)).flat();
  };
  return [
    ...(await ofDatabases().catch(() => risksOfUnknownPrimary(settings, stop))),
    ...gpuRisksOf(settings, stop.rebooted ?? []),
  ];
}

/**
 * A maintenance waits for the standbys, and fails if it cannot move a primary. A recovery cannot count on a healthy
 * cluster, so it warns, and goes on.
 */
export type Occasion = "maintenance" | "recovery";

/** How long a recovery waits for a standby that is behind. */
const catchUpSeconds = 60;

async function movePrimary(
  context: NodeContext,
  { name, primary, standbys }: Instances,
  nodeNames: readonly string[],
  occasion: Occasion,
): Promise<void> {
  if (primary === undefined) return;
  await restoreSynchronousNumber(context, primary);
  if (!runsOn(primary, nodeNames) || !(await isSynchronous(context, primary))) return;
  if (occasion === "recovery") {
    const successor = await successorOf(context, primary, standbys, nodeNames);
    if ("standby" in successor)
      await switchOver(context, primary, successor.standby, catchUpSeconds);
    return;
  }
  const successor = await standbyOutside(context, standbys, nodeNames);
  if ("obstacle" in successor)
    throw new FixableError(
      `PostgreSQL ${name}: its primary cannot leave ${nodeNameOf(primary)}, because ${successor.obstacle}`,
      `'hybrid status --stack ${context.stack}' names the cause`,
    );
  await switchOver(
    context,
    primary,
    successor.standby,
    context.settings.cluster.gate.timeoutSeconds,
  );
}

/** Moves each synchronously replicated PostgreSQL primary off these nodes, without the loss of a commit. */
export async function prepareNodes(
  context: NodeContext,
  nodeNames: readonly string[],
  occasion: Occasion,
): Promise<void> {
  const databases = await listInstances(context).catch((error: unknown) => {
    // Without an API server, the operator promotes no standby either.
    if (occasion === "recovery") return [];
    throw error;
  });
  for (const database of databases) {
    await movePrimary(context, database, nodeNames, occasion).catch((error: unknown) => {
      if (occasion === "maintenance" || context.interruption.aborted) throw error;
      context.terminal.warn(
        `PostgreSQL ${database.name}: the move of its primary has failed, and the command goes on: ${messageOf(error)}`,
      );
    });
  }
}

/** Prepares the nodes, and starts their reboots. It neither drains them nor waits for them. */
export async function rebootNodes(
  context: NodeContext,
  nodes: readonly { readonly name: string; readonly address: string }[],
  occasion: Occasion,
): Promise<void> {
  if (nodes.length === 0) return;
  await prepareNodes(
    context,
    nodes.map(({ name }) => name),
    occasion,
  );
  for (const node of nodes) await talosctl(context, node, ["reboot", "--wait=false"]);
}
