import { ignoreNotFound } from "../../../components/shared/kubernetes/connection";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { Node } from "../../../base/kubernetes/kinds/builtIn";
import { topologyOf } from "../../../config/model/nodes/topology";
import {
  purposeOfDetaching,
  withoutDetaching,
} from "../../../migrations/operations/detachingCordon";
import { NotYet, WaitTimeoutError } from "../../base/wait";
import { isCordoned, labelOf, nameOf, nodeNameOf } from "../../stack/cluster/objects";
import type { NodeContext } from "./context";
import { type Instances, listInstances } from "./postgres";
import { prepareNodes } from "./preparation";

/*
 * The cordons of a recovery. CloudNativePG promotes a standby, also one that lacks commits, as soon as the primary's
 * node has a cordon and the standby's node has none. So a primary that cannot move gets its cordon last, after the
 * nodes of all its standbys, and loses it first.
 */

/** Tells our cordon from the owner's and from that of another step, also in the run that follows a failure. */
const purposeLabel = "hybrid.cluster/cordoned-for";
const cordonTaint = "node.kubernetes.io/unschedulable";

export type CordonPurpose = "attachments" | "new-disk" | "replacement";
/** The purpose of a cordon that only keeps a standby from being promoted. */
const forStandby = "postgres-standby";

/** Empty without a cordon of ours. */
function purposeOf(node: Node): string {
  if (!isCordoned(node)) return "";
  return purposeOfDetaching(node) ?? labelOf(node, purposeLabel);
}

const nodePath = (nodeName: string): string => `/api/v1/nodes/${nodeName}`;

/** @param purpose null removes the cordon */
async function setCordon(
  { cluster }: NodeContext,
  nodeName: string,
  purpose: string | null,
): Promise<void> {
  await cluster.patch(nodePath(nodeName), {
    metadata: { labels: { [purposeLabel]: purpose, ...withoutDetaching } },
    spec: { unschedulable: purpose === null ? null : true },
  });
}

/** Removes the cordon of a node after its maintenance, whoever has set it. */
export const uncordon = (context: NodeContext, nodeName: string): Promise<void> =>
  setCordon(context, nodeName, null);

const primaryNodesOf = (databases: readonly Instances[]): readonly string[] =>
  databases.flatMap(({ primary, standbys }) =>
    primary !== undefined && standbys.length > 0 ? nodeNameOf(primary) : [],
  );

/** The nodes whose standby the operator could promote because of a cordon of these nodes. */
const standbyNodesOf = (
  databases: readonly Instances[],
  cordoned: readonly string[],
): readonly string[] =>
  databases.flatMap(({ primary, standbys }) => {
    // A failover can elect any instance.
    const possiblePrimaries = primary === undefined ? standbys : [primary];
    const isAffected = possiblePrimaries.some((pod) => cordoned.includes(nodeNameOf(pod)));
    return isAffected ? standbys.map(nodeNameOf) : [];
  });

/** Prepares the nodes, and keeps new pods from them. It evicts nothing, and leaves a cordon that a node has. */
export async function cordonNodes(
  context: NodeContext,
  nodeNames: readonly string[],
  purpose: CordonPurpose,
): Promise<void> {
  await prepareNodes(context, nodeNames, "recovery");
  const databases = await listInstances(context);
  const standbyNodes = standbyNodesOf(databases, nodeNames);
  const rank = (node: Node): number => Number(primaryNodesOf(databases).includes(nameOf(node)));
  const nodes: readonly Node[] = await context.cluster.list("/api/v1/nodes");
  for (const node of nodes.toSorted((first, second) => rank(first) - rank(second))) {
    const name = nameOf(node);
    if (nodeNames.includes(name)) {
      if (!isCordoned(node) || purposeOf(node) === forStandby)
        await setCordon(context, name, purpose).catch(ignoreNotFound);
    } else if (standbyNodes.includes(name) && !isCordoned(node)) {
      context.progress.say(`  cordoning ${name} too, so that its PostgreSQL standby stays one`);
      await setCordon(context, name, forStandby).catch(ignoreNotFound);
    }
  }
}

/** The operator also reads the taint, which a controller removes after the cordon. */
async function awaitUntainted({ cluster, wait }: NodeContext, nodeName: string): Promise<void> {
  const look = async (): Promise<NotYet | undefined> => {
    const node: Node | undefined = await cluster.find(nodePath(nodeName));
    const taints = node?.spec?.taints ?? [];
    return taints.some(({ key }) => key === cordonTaint) ? new NotYet() : undefined;
  };
  await wait
    .until(look, { what: `the end of the cordon of ${nodeName}`, seconds: 60 })
    .catch((error: unknown) => {
      // Without that controller, the other nodes keep their taints too.
      if (!(error instanceof WaitTimeoutError)) throw error;
    });
}

/**
 * Ends the cordons with this purpose on these nodes, and those of standbys that are no longer needed. A primary that
 * has left the core site for them returns.
 */
export async function uncordonNodes(
  context: NodeContext,
  nodeNames: readonly string[],
  purpose: CordonPurpose,
): Promise<void> {
  const nodes: readonly Node[] = await context.cluster.list("/api/v1/nodes");
  const ours = nodes.filter((node) => purposeOf(node) !== "");
  const hasEnded = (node: Node): boolean =>
    purposeOf(node) === forStandby ||
    (purposeOf(node) === purpose && nodeNames.includes(nameOf(node)));
  const databases = await listInstances(context);
  const remaining = ours.filter((node) => !hasEnded(node)).map(nameOf);
  const standbyNodes = standbyNodesOf(databases, remaining);
  const ended = ours.filter(hasEnded).map(nameOf);
  const released = ended.filter((name) => !standbyNodes.includes(name));
  const ofPrimaries = released.filter((name) => primaryNodesOf(databases).includes(name));

  for (const name of ended.filter((candidate) => standbyNodes.includes(candidate)))
    await setCordon(context, name, forStandby);
  for (const name of ofPrimaries) {
    await uncordon(context, name);
    await awaitUntainted(context, name);
  }
  for (const name of released.filter((candidate) => !ofPrimaries.includes(candidate)))
    await uncordon(context, name);

  const core = topologyOf(context.settings).alwaysOn.map(({ name }) => name);
  const outside = allNodes(context.settings)
    .map(({ name }) => name)
    .filter((name) => !core.includes(name));
  const isCoreBack = released.some((name) => core.includes(name));
  await prepareNodes(context, isCoreBack ? outside : [], "recovery");
}
