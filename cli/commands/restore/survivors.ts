import { textAt } from "../../../config/base/json";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import type { RestoreJournal } from "../../backups/loss/journal";
import { type Hold, type Recovery, RestoreRecord } from "../../backups/loss/record";
import { liveStorage } from "../../backups/recovery/storage";
import { NotYet, WaitTimeoutError } from "../../base/wait";
import type { NodeContext } from "../../deploy/nodes/context";
import { rebootNodes } from "../../deploy/nodes/preparation";
import type { DeployedNode } from "../../stack/cluster/fromState";
import { outputsOf } from "../../stack/state/resources";
import { nodesOf, type RestoreRun } from "./context";
import { nodeHolds } from "./holds";
import { describeSilent, registeredNodes, type SilentNode, unreachableOf } from "./silentNodes";

/* The nodes that keep their machines. */

/** After a boot, the Talos API of a worker starts only when it reaches a control plane. */
const answerSeconds = 180;

export interface Survivors {
  readonly context: NodeContext;
  readonly nodes: readonly DeployedNode[];
}

/** Undefined if there is none. After `hybrid destroy` and in a move, all machines are new. */
export async function survivorsOf(
  run: RestoreRun,
  { isNewCluster, lostNodes }: RestoreJournal,
): Promise<Survivors | undefined> {
  const names = run.settings.nodes
    .map(({ name }) => name)
    .filter((name) => !lostNodes.includes(name));
  if (names.length === 0 || (isNewCluster && lostNodes.length === 0)) return undefined;
  const { resources } = (await run.pulumi.state()).deployment;
  const deployed = resources.filter(({ type }) => type === resourceType.talosNode);
  if (!deployed.some((node) => names.includes(textAt(outputsOf(node), "hostname"))))
    return undefined;
  const context = await nodesOf(run);
  return { context, nodes: context.nodes.filter(({ name }) => names.includes(name)) };
}

/** Repeats a look until it finds no node, or the time is over. @returns the nodes of the last look */
async function awaitNone(
  { wait }: NodeContext,
  look: () => Promise<readonly DeployedNode[]>,
  options: { readonly what: string; readonly seconds: number },
): Promise<readonly DeployedNode[]> {
  const untilNone = async (): Promise<NotYet | undefined> => {
    const left = await look();
    return left.length > 0 ? new NotYet(left.map(({ name }) => name).join(", ")) : undefined;
  };
  try {
    await wait.until(untilNone, { ...options, pollSeconds: 2 });
    return [];
  } catch (error) {
    if (error instanceof WaitTimeoutError) return look();
    throw error;
  }
}

/** Gives the nodes that may only have lacked a control plane the time to respond. @returns those that stay silent */
export async function awaitAnswers(
  context: NodeContext,
  unreachable: readonly DeployedNode[],
): Promise<readonly DeployedNode[]> {
  const settled = (await describeSilent(context, unreachable, true))
    .filter(({ isOff, hasJoined }) => isOff || hasJoined)
    .map(({ node }) => node.name);
  const awaited = unreachable.filter(({ name }) => !settled.includes(name));
  await awaitNone(context, () => unreachableOf(context, awaited), {
    what: "the Talos API of the surviving nodes",
    seconds: Math.min(answerSeconds, context.settings.cluster.gate.timeoutSeconds),
  });
  return unreachableOf(context, unreachable);
}

/**
 * A kubelet registers only at its start, and a surviving worker still runs the pods of the former cluster.
 *
 * @param responding the survivors whose Talos API responds
 * @returns the nodes that have not come back
 */
export async function restartSurvivors(
  context: NodeContext,
  responding: readonly DeployedNode[],
): Promise<readonly DeployedNode[]> {
  const workers = responding.filter(({ role }) => role === "worker");
  if (workers.length === 0) return [];
  const unregistered = async (): Promise<readonly DeployedNode[]> => {
    const registered = await registeredNodes(context);
    return workers.filter(({ name }) => !registered.includes(name));
  };
  const due = await unregistered();
  if (due.length === 0) return [];
  for (const { name } of due)
    context.progress.say(`restarting ${name}, which joins the new cluster`);
  await rebootNodes(context, due, "recovery");
  return awaitNone(context, unregistered, {
    what: "the surviving nodes to join",
    seconds: context.settings.cluster.gate.timeoutSeconds,
  });
}

/** @param hasCluster whether the API of the cluster runs */
export async function holdsOfSilent(
  context: NodeContext,
  recovery: Recovery,
  silent: readonly SilentNode[],
  hasCluster: boolean,
): Promise<readonly Hold[]> {
  const facts = { recovery, pending: recovery, silent, claims: [], volumes: [] };
  if (silent.length === 0 || !hasCluster) return nodeHolds(context, facts);
  const { cluster } = context;
  const record = await RestoreRecord.read(cluster);
  return nodeHolds(context, {
    ...facts,
    pending: record?.recovery.id === recovery.id ? record : recovery,
    claims: (await liveStorage(cluster)).claims,
    volumes: await cluster.list("/api/v1/persistentvolumes"),
  });
}
