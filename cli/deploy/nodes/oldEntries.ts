import { listResources } from "../../../components/talosNode/gate/machineState";
import { textAt } from "../../../base/json";
import { messageOf } from "../../../base/messageOf";
import { NotYet } from "../../base/wait";
import type { DiscoveryService } from "../../stack/cluster/discoveryService";
import type { StackContext } from "../../stack/context";
import { runsTalos } from "./liveness";

/*
 * The entry of a machine that stops without a reset stays in the discovery service for 30 minutes. Of two
 * entries with one address, KubeSpan routes to the ID that sorts first, so the new machine may be cut off.
 */

/** The service looks for expired entries once a minute. */
const expirySeconds = 31 * 60;

export interface OldEntries {
  readonly service: DiscoveryService;
  readonly nodeNames: readonly string[];
  /** Default: the entries that the service lists first for those of the nodes that do not respond. */
  readonly ids?: readonly string[] | undefined;
  /** Whether the command continues at once after a failed request. */
  readonly isOptional?: boolean;
}

/** The IDs that the other nodes have for these names; undefined if none of them answers. */
export async function idsAtPeers(
  { administrator }: Pick<StackContext, "administrator">,
  nodeNames: readonly string[],
): Promise<readonly string[] | undefined> {
  const cluster = await administrator().catch(() => undefined);
  if (cluster === undefined) return undefined;
  const answers = await Promise.allSettled(
    cluster.nodes
      .filter(({ name }) => !nodeNames.includes(name))
      .map(({ address }) =>
        listResources(address, cluster.clients.talos, "cluster", "Affiliates.cluster"),
      ),
  );
  const entries = answers.flatMap((answer) => (answer.status === "fulfilled" ? answer.value : []));
  // Each node lists itself.
  if (entries.length === 0) return undefined;
  const named = entries.filter((entry) => nodeNames.includes(textAt(entry, "nodename")));
  return [...new Set(named.map((entry) => textAt(entry, "id")))];
}

export const failureText = ({ service, nodeNames }: OldEntries, error: unknown): string =>
  `  warning: cannot delete the old entry of ${nodeNames.join(", ")} from the discovery service ${service.endpoint}: ${messageOf(error)}`;

/** Another run may have given a node its new machine. */
async function silentNodes(
  { administrator }: Pick<StackContext, "administrator">,
  names: readonly string[],
): Promise<readonly string[]> {
  const cluster = await administrator().catch(() => undefined);
  const answers = await Promise.all(
    names.map(async (name) => {
      const node = cluster?.nodes.find((candidate) => candidate.name === name);
      return cluster && node && runsTalos(cluster, node);
    }),
  );
  return names.filter((_, index) => !answers[index]);
}

/** Deletes the entries of machines that are gone. It repeats a failed request until they have expired. @returns whether it has waited */
export async function removeOldEntries(
  context: Pick<StackContext, "administrator" | "progress" | "wait">,
  entries: OldEntries,
): Promise<boolean> {
  const { progress, wait } = context;
  const { service, nodeNames, isOptional = false } = entries;
  let { ids } = entries;
  const isOld = (id: string): boolean => ids?.includes(id) ?? true;
  const end = wait.clock.milliseconds() + expirySeconds * 1_000;
  let isReported = false;
  const attempt = async (): Promise<NotYet | undefined> => {
    try {
      const names = ids ? nodeNames : await silentNodes(context, nodeNames);
      const old = (await service.idsOf(names)).filter(isOld);
      ids ??= old;
      await service.remove(old);
      if (old.length > 0)
        progress.say(`  deleted the old entry of ${names.join(", ")} from the discovery service`);
      return undefined;
    } catch (error) {
      if (!isReported) progress.say(failureText(entries, error));
    }
    const minutes = Math.ceil((end - wait.clock.milliseconds()) / 60_000);
    if (isOptional || minutes <= 0) return undefined;
    if ((await idsAtPeers(context, nodeNames))?.some(isOld) === false) {
      progress.say("  no node that responds has that entry any more");
      return undefined;
    }
    if (!isReported)
      progress.say(
        "  The entry can cut the new node off for 30 minutes. Waiting until it expires, or the request succeeds.",
      );
    isReported = true;
    return new NotYet(`at most ${minutes} min left`);
  };
  await wait.until(attempt, {
    what: "the expiry of the old entry",
    seconds: Infinity,
    pollSeconds: 15,
  });
  return isReported;
}
