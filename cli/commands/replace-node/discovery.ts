import { NotYet } from "../../base/wait";
import { type NodeContext, openNodes } from "../../deploy/nodes/context";
import { runsTalos } from "../../deploy/nodes/liveness";
import { machineIdentity } from "../../deploy/nodes/machine";
import {
  failureText,
  idsAtPeers,
  type OldEntries,
  removeOldEntries,
} from "../../deploy/nodes/oldEntries";
import { recordedEntries, recordEntries } from "../../deploy/nodes/replacementRecord";
import { DiscoveryService } from "../../stack/cluster/discoveryService";
import type { DeployedNode } from "../../stack/cluster/fromState";

/**
 * Finds the old machine in the discovery service. Later, only the record tells its entry from that of the new one.
 *
 * @param isOld whether the state still has the old machine
 */
export async function findOldEntries(
  context: NodeContext,
  node: DeployedNode,
  isOld: boolean,
): Promise<OldEntries | undefined> {
  const service = DiscoveryService.of(context, context.resources, node);
  if (service === undefined) return undefined;
  const nodeNames = [node.name];
  if (!isOld) {
    const ids = await recordedEntries(context, node.name);
    return ids.length > 0 ? { service, nodeNames, ids } : undefined;
  }
  const ids = await service.idsOf(nodeNames).catch(() => idsAtPeers(context, nodeNames));
  if (ids !== undefined) await recordEntries(context, node.name, ids);
  return { service, nodeNames, ids };
}

/** The entry of the new machine shows that the old one is deleted, and cannot renew its own. @returns whether it is done */
async function removeAtSuccession(
  { wait, progress }: NodeContext,
  entries: OldEntries,
  signal: AbortSignal,
  isQuiet: boolean,
): Promise<boolean> {
  const { service, nodeNames, ids = [] } = entries;
  let isReported = isQuiet;
  const look = async (): Promise<NotYet | true> => {
    const listed = await service.idsOf(nodeNames);
    const old = listed.filter((id) => ids.includes(id));
    if (old.length === listed.length) return new NotYet();
    await service.remove(old);
    return true;
  };
  const tolerates = (error: unknown): true => {
    if (!isReported) progress.say(failureText(entries, error));
    return (isReported = true);
  };
  const options = { seconds: Infinity, pollSeconds: 5, isSilent: true, signal };
  return wait.until(look, { what: "the new entry", tolerates, ...options }).catch(() => false);
}

/** The wait holds no lock, and the deployment would delete a machine that another run has created since. */
async function requireStillLost(context: NodeContext, node: DeployedNode): Promise<void> {
  const now = await openNodes(context, context.command);
  const isSame = machineIdentity(now, node) === machineIdentity(context, node);
  if (isSame && !(await runsTalos(now, node))) return;
  throw new Error(
    `${node.name} has returned, or was replaced, during the wait. Check it with 'hybrid status' before you continue.`,
  );
}

/**
 * Runs the deployment, and deletes the old entries as soon as their machine is gone. That cannot wait for the end
 * of the deployment, whose gate needs the new node.
 */
export async function withoutOldEntries(
  context: NodeContext,
  entries: OldEntries | undefined,
  oldNode: DeployedNode | undefined,
  deploy: () => Promise<void>,
): Promise<void> {
  if (entries === undefined) return deploy();
  const isRunning = oldNode !== undefined && (await runsTalos(context, oldNode));
  const hasWaited = !isRunning && (await removeOldEntries(context, entries));
  if (hasWaited && oldNode) await requireStillLost(context, oldNode);
  if (entries.ids === undefined && isRunning) {
    context.progress.say(
      failureText(
        entries,
        "neither the service nor a node lists it. The new node may need 30 minutes to join",
      ),
    );
  }
  if (!entries.ids?.length) return deploy();
  // A machine whose Talos API is silent may still run too.
  const deployed = new AbortController();
  const removal = removeAtSuccession(context, entries, deployed.signal, !isRunning);
  await deploy().finally(() => {
    deployed.abort();
    return removal;
  });
  if (!(await removal)) await removeOldEntries(context, { ...entries, isOptional: !isRunning });
}
