import { setTimeout as sleep } from "node:timers/promises";
import { FixableError } from "../../../base/fixableError";
import type { Node } from "../../../base/kubernetes/kinds/builtIn";
import type { Condition } from "../../../base/kubernetes/kinds/live";
import { messageOf } from "../../../base/messageOf";
import { readyConditionOf } from "../../shared/kubernetes/readiness";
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

interface WorkerProblem {
  readonly text: string;
  readonly hasTalosApi: boolean;
}

const progressSeconds = 10;

/** The condition `Ready` of the worker's Node, from the first API server that returns it. */
function readyCondition({ controlPlanes, clients, nodeName }: WorkerRequest): Promise<Condition> {
  const addresses = controlPlanes().flatMap(({ address }) => address ?? []);
  return Promise.any(
    addresses.map(async (address) => {
      const { status, body } = await get(address, clients.kubernetes, `/api/v1/nodes/${nodeName}`);
      if (status !== 200) throw new Error(`${address} returns ${status}`);
      return readyConditionOf(JSON.parse(body) as Node) ?? {};
    }),
  );
}

async function findProblem(request: WorkerRequest): Promise<WorkerProblem | undefined> {
  const { address, clients } = request;
  // Kubernetes reports a node that is off as ready for almost a minute.
  const talos = await clients.listEtcdMembers(address, clients.talos);
  if (talos.kind === "unreachable") {
    return { text: `its Talos API does not respond (${talos.detail})`, hasTalosApi: false };
  }
  try {
    const { status, message = "" } = await readyCondition(request);
    if (status === "True") return undefined;
    return { text: `its Kubernetes node is not ready (${message})`, hasTalosApi: true };
  } catch (error) {
    const reasons = (error as AggregateError).errors.map(messageOf);
    return { text: `no API server returns its node (${reasons.join("; ")})`, hasTalosApi: true };
  }
}

/** Why a worker is not ready; undefined if it is. It looks twice, so that one lost request is no problem of the worker. */
export async function workerProblem(request: WorkerRequest): Promise<string | undefined> {
  if ((await findProblem(request)) === undefined) return undefined;
  return (await findProblem(request))?.text;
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
    const problem = await findProblem(request);
    const elapsed = (performance.now() - started) / 1_000;
    readySince = problem === undefined ? (readySince ?? elapsed) : undefined;
    if (readySince !== undefined && elapsed - readySince >= settleSeconds) return;
    if (problem !== undefined && elapsed + pollSeconds > timeoutSeconds) {
      const check = problem.hasTalosApi
        ? `'talosctl -n ${address} service kubelet'`
        : "its console: after a boot, the Talos API of a worker starts only when it reaches a control plane";
      throw new FixableError(
        `${nodeName}: not ready within ${timeoutSeconds} s after its change: ${problem.text}. This run changes no other node`,
        `check ${check}. If the change is the cause, revert it in the stack file ` +
          "before you run 'hybrid up' again, which would continue with the next worker.",
      );
    }
    if (elapsed - loggedAt >= progressSeconds) {
      loggedAt = elapsed;
      const detail = problem?.text ?? `ready, must stay ready for ${settleSeconds} s`;
      log(`${nodeName}: waiting for the node, ${elapsed.toFixed(0)} s: ${detail}`);
    }
    await sleep(pollSeconds * 1_000);
  }
}
