import { setTimeout as sleep } from "node:timers/promises";
import { FixableError } from "../../../base/fixableError";
import {
  clusterStatus,
  type ControlPlaneStatus,
  isClusterNode,
  type StatusClients,
} from "./clusterStatus";
import type { GateRequest } from "./gateRequest";
import { hasEtcdData } from "./machineState";

const requiredQueries = 3;

/** For a decision that no later query corrects: one lost request must not count as a node that does not respond. */
const askingTwice = (clients: StatusClients): StatusClients => ({
  ...clients,
  listEtcdMembers: async (address, credentials) => {
    const result = await clients.listEtcdMembers(address, credentials);
    return result.kind === "unreachable" ? clients.listEtcdMembers(address, credentials) : result;
  },
});

/**
 * Whether this is the first control plane of a cluster that does not exist yet, so that its gate has
 * no other control plane to wait for. No other control plane may respond as a node of the cluster in
 * several queries in a row. Before a change, the control plane itself must also respond: either
 * without etcd, or as a machine without a configuration.
 */
export async function isNewCluster({
  controlPlanes,
  nodeName,
  phase,
  clients,
  pollSeconds,
}: Pick<
  GateRequest,
  "controlPlanes" | "nodeName" | "phase" | "clients" | "pollSeconds"
>): Promise<boolean> {
  if (controlPlanes()[0]?.name !== nodeName) return false;
  const mustRespond = phase === "before-change";
  for (let query = 1; query <= requiredQueries; query += 1) {
    if (query > 1) await sleep(pollSeconds * 1_000);
    const status = await clusterStatus(
      controlPlanes(),
      mustRespond ? askingTwice(clients) : clients,
    );
    const isRunning = status.controlPlanes.some(
      (node) => node.ready || (isClusterNode(node) && node.name !== nodeName),
    );
    const own = status.controlPlanes.find(({ name }) => name === nodeName)?.membersResult.kind;
    const hasNoEtcd = own === "etcd unavailable" || own === "foreign machine";
    if (isRunning || (mustRespond && !hasNoEtcd)) return false;
  }
  return true;
}

const namesOf = (nodes: readonly ControlPlaneStatus[]): string =>
  nodes.map(({ name, address }) => `${name} (${address ?? "no address"})`).join(", ");

/** Whether the machine of a control plane responds without a machine config of this cluster. */
export async function isUnconfigured({
  controlPlanes,
  nodeName,
  clients,
}: Pick<GateRequest, "controlPlanes" | "nodeName" | "clients">): Promise<boolean> {
  const address = controlPlanes().find(({ name }) => name === nodeName)?.address;
  if (address === undefined || address === "") return false;
  const { kind } = await askingTwice(clients).listEtcdMembers(address, clients.talos);
  return kind === "foreign machine";
}

/**
 * Rejects a bootstrap while any control plane has etcd data. Talos checks only the node that it bootstraps,
 * and starts a second etcd on an empty one.
 */
export async function rejectSecondBootstrap(
  {
    controlPlanes,
    clients,
    pollSeconds = 1,
  }: Pick<GateRequest, "controlPlanes" | "clients"> & { readonly pollSeconds?: number },
  stack: string,
): Promise<void> {
  const refusal = (found: string, firstStep = ""): Error =>
    new FixableError(
      `this cluster was bootstrapped before, but the Pulumi state does not contain the bootstrap: ${found}. Nothing was changed`,
      `${firstStep}run 'hybrid recover --stack ${stack}', then 'hybrid up' again.`,
    );
  for (let query = 1; ; query += 1) {
    const status = await clusterStatus(controlPlanes(), askingTwice(clients));
    const nodes = status.controlPlanes.filter(isClusterNode);
    const running = nodes.filter(({ membersResult }) => membersResult.kind === "members");
    if (running.length > 0) throw refusal(`etcd runs on ${namesOf(running)}`);
    // An etcd that is overloaded or has no quorum is as silent as one that never ran.
    const data = await Promise.all(
      nodes.map(({ address = "" }) => hasEtcdData(address, clients.talos)),
    );
    const withData = nodes.filter((_, index) => data[index] === true);
    if (withData.length > 0) {
      throw refusal(
        `etcd has data on ${namesOf(withData)}, and does not answer`,
        "restore its quorum (docs/runbooks/etcd.md), ",
      );
    }
    const unknown = nodes.filter((_, index) => data[index] === undefined);
    if (unknown.length === 0) return;
    if (query === requiredQueries) {
      throw new FixableError(
        `${namesOf(unknown)}: Talos does not report whether etcd has data, so the cluster was not bootstrapped`,
        "check the load of the machine, then run 'hybrid up' again.",
      );
    }
    await sleep(pollSeconds * 1_000);
  }
}
