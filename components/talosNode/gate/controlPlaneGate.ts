import { setTimeout as sleep } from "node:timers/promises";
import { type ClusterStatus, clusterStatus, type ControlPlaneStatus } from "./clusterStatus";
import { describeBlockers, type GateBlockers, gateError } from "./gateError";
import type { GateRequest } from "./gateRequest";

const progressSeconds = 10;

/** The control planes that must be ready in a phase. Etcd members count even if the stack file lacks them. */
function requiredControlPlanes(
  { phase, nodeName }: GateRequest,
  { controlPlanes }: ClusterStatus,
): readonly ControlPlaneStatus[] {
  const isChanged = ({ name }: ControlPlaneStatus): boolean => name === nodeName;
  const isMember = ({ member }: ControlPlaneStatus): boolean => member !== undefined;
  const earlier = new Set(controlPlanes.slice(0, controlPlanes.findIndex(isChanged)));
  const hasJoined = (node: ControlPlaneStatus): boolean => earlier.has(node) || isMember(node);
  switch (phase) {
    case "bootstrap":
      return controlPlanes.filter(isChanged);
    case "before-join":
      // Talos removes an old member with the name of the joining node, so that one need not be ready.
      return controlPlanes.filter((node) => !isChanged(node) && hasJoined(node));
    case "after-join":
      return controlPlanes.filter((node) => isChanged(node) || hasJoined(node));
    case "before-change":
      return controlPlanes.filter((node) => !isChanged(node) && isMember(node));
    case "after-change":
      return controlPlanes.filter((node) => isChanged(node) || isMember(node));
  }
}

/** Control planes of the stack file that are no etcd members, for a warning around changes. */
const nonMembers = (
  { phase }: GateRequest,
  { controlPlanes }: ClusterStatus,
): readonly ControlPlaneStatus[] =>
  phase.endsWith("-change")
    ? controlPlanes.filter(({ isInStackFile, member }) => isInStackFile && member === undefined)
    : [];

function findBlockers(request: GateRequest, status: ClusterStatus): GateBlockers | undefined {
  const notReady = requiredControlPlanes(request, status).filter(({ ready }) => !ready);
  const membersUnknown = request.phase === "bootstrap" ? undefined : status.membersUnknown;
  if (notReady.length === 0 && membersUnknown === undefined) return undefined;
  const withoutEtcd = status.controlPlanes.filter(
    ({ membersResult }) => membersResult.kind === "etcd unavailable",
  );
  return { notReady, membersUnknown, withoutEtcd };
}

/**
 * Waits until the required control planes are ready. Each is queried through its own API server.
 *
 * @throws Error after `timeoutSeconds`, with the control planes that are not ready and the fix
 */
export async function awaitControlPlanes(request: GateRequest): Promise<void> {
  const { phase, nodeName, timeoutSeconds, pollSeconds, settleSeconds, log } = request;
  const started = performance.now();
  const stableSeconds = request.mustStayReady ? settleSeconds : 0;
  let readySince: number | undefined;
  let loggedAt = 0;
  for (;;) {
    const status = await clusterStatus(request.controlPlanes(), request.clients);
    const blockers = findBlockers(request, status);
    const elapsed = (performance.now() - started) / 1_000;
    if (blockers === undefined) readySince ??= elapsed;
    else readySince = undefined;
    if (readySince !== undefined && elapsed - readySince >= stableSeconds) {
      log(`${nodeName}: control planes ready, ${elapsed.toFixed(0)} s (${phase})`);
      for (const { name } of nonMembers(request, status)) {
        log(`${name}: in the stack file, but not a voting etcd member`);
      }
      return;
    }
    if (blockers !== undefined && elapsed + pollSeconds > timeoutSeconds) {
      throw gateError(request, blockers);
    }
    if (elapsed - loggedAt >= progressSeconds) {
      loggedAt = elapsed;
      const detail =
        blockers === undefined
          ? `ready, must stay ready for ${stableSeconds} s`
          : describeBlockers(blockers);
      log(`${nodeName}: waiting for control planes, ${elapsed.toFixed(0)} s: ${detail}`);
    }
    await sleep(pollSeconds * 1_000, undefined, { signal: request.signal });
  }
}
