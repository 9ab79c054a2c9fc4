import { setTimeout as sleep } from "node:timers/promises";
import { clusterStatus, isClusterNode } from "./clusterStatus";
import type { GateRequest } from "./gateRequest";

const requiredQueries = 3;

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
  for (let query = 1; query <= requiredQueries; query += 1) {
    if (query > 1) await sleep(pollSeconds * 1_000);
    const status = await clusterStatus(controlPlanes(), clients);
    const isRunning = status.controlPlanes.some(
      (one) => one.ready || (isClusterNode(one) && one.name !== nodeName),
    );
    const own = status.controlPlanes.find(({ name }) => name === nodeName)?.membersResult.kind;
    const hasNoEtcd = own === "etcd unavailable" || own === "foreign machine";
    if (isRunning || (phase === "before-change" && !hasNoEtcd)) return false;
  }
  return true;
}

/**
 * Rejects a bootstrap while etcd runs on any control plane. Talos also rejects it, but only after the
 * ten minutes that the provider retries, and without a fix.
 */
export async function rejectSecondBootstrap(
  { controlPlanes, clients }: Pick<GateRequest, "controlPlanes" | "clients">,
  stack: string,
): Promise<void> {
  const status = await clusterStatus(controlPlanes(), clients);
  const running = status.controlPlanes.flatMap(({ name, address, membersResult }) =>
    membersResult.kind === "members" ? [`${name} (${address ?? "no address"})`] : [],
  );
  if (running.length === 0) return;
  throw new Error(
    "this cluster was bootstrapped before, but the Pulumi state does not contain the bootstrap: etcd runs on " +
      `${running.join(", ")}. Nothing was changed. Fix: run 'hybrid recover --stack ${stack}', ` +
      "then 'hybrid up' again.",
  );
}
