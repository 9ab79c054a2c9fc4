import { setTimeout as sleep } from "node:timers/promises";
import { type Json, textAt } from "../../config/base/json";
import { messageOf } from "../../config/base/messageOf";
import { readyConditionOf } from "../kubernetes/readiness";
import { get } from "./apiServer";
import type { GateRequest } from "./gateRequest";

/** A worker, and how to ask the cluster about it. */
export interface WorkerRequest extends Pick<
  GateRequest,
  | "clients"
  | "controlPlanes"
  | "log"
  | "nodeName"
  | "pollSeconds"
  | "settleSeconds"
  | "timeoutSeconds"
> {
  readonly address: string;
}

const progressSeconds = 10;
const noTalosApi = "its Talos API does not respond";

/** The condition `Ready` of the worker's Node, from the first API server that returns it. */
function readyCondition({ controlPlanes, clients, nodeName }: WorkerRequest): Promise<Json> {
  const addresses = controlPlanes().flatMap(({ address }) => address ?? []);
  return Promise.any(
    addresses.map(async (address) => {
      const { status, body } = await get(address, clients.kubernetes, `/api/v1/nodes/${nodeName}`);
      if (status !== 200) throw new Error(`${address} returns ${status}`);
      return readyConditionOf(JSON.parse(body) as Json) ?? {};
    }),
  );
}

/** Why a worker is not ready; undefined if it is. */
export async function workerProblem(request: WorkerRequest): Promise<string | undefined> {
  const { address, clients } = request;
  // Kubernetes reports a node that is off as ready for almost a minute.
  const talos = await clients.listEtcdMembers(address, clients.talos);
  if (talos.kind === "unreachable") return `${noTalosApi} (${talos.detail})`;
  try {
    const ready = await readyCondition(request);
    if (textAt(ready, "status") === "True") return undefined;
    return `its Kubernetes node is not ready (${textAt(ready, "message")})`;
  } catch (error) {
    const reasons = (error as AggregateError).errors.map(messageOf);
    return `no API server returns its node (${reasons.join("; ")})`;
  }
}

/**
 * Waits until a changed worker has been ready for `settleSeconds`.
 *
 * @throws Error after `timeoutSeconds`
 */
export async function awaitWorker(request: WorkerRequest): Promise<void> {
  const { nodeName, address, timeoutSeconds, pollSeconds, settleSeconds, log } = request;
  const started = performance.now();
  let readySince: number | undefined;
  let loggedAt = 0;
  for (;;) {
    const problem = await workerProblem(request);
    const elapsed = (performance.now() - started) / 1_000;
    readySince = problem === undefined ? (readySince ?? elapsed) : undefined;
    if (readySince !== undefined && elapsed - readySince >= settleSeconds) return;
    if (problem !== undefined && elapsed + pollSeconds > timeoutSeconds) {
      const check = problem.startsWith(noTalosApi)
        ? "its console: after a boot, the Talos API of a worker starts only when it reaches a control plane"
        : `'talosctl -n ${address} service kubelet'`;
      throw new Error(
        `${nodeName}: not ready within ${timeoutSeconds} s after its change: ${problem}. This run changes no other node. ` +
          `Fix: check ${check}. If the change is the cause, revert it in the stack file ` +
          "before you run 'hybrid up' again, which would continue with the next worker.",
      );
    }
    if (elapsed - loggedAt >= progressSeconds) {
      loggedAt = elapsed;
      const detail = problem ?? `ready, must stay ready for ${settleSeconds} s`;
      log(`${nodeName}: waiting for the node, ${elapsed.toFixed(0)} s: ${detail}`);
    }
    await sleep(pollSeconds * 1_000);
  }
}
