import { setTimeout as sleep } from "node:timers/promises";
import { ApiError, type Connection, isNotFound } from "../../../components/kubernetes/connection";
import { type Json, type JsonObject, objectsAt } from "../../../config/json";

/* Requests for Kubernetes objects that need not exist. */

export interface Api {
  readonly cluster: Pick<Connection, "ask">;
}

interface Interruptible {
  readonly interruption: AbortSignal;
}

/** @returns null if it does not exist, or has one of the other statuses */
export const readObject = (
  cluster: Api["cluster"],
  path: string,
  statuses: readonly number[] = [],
): Promise<Json> =>
  cluster.ask({ method: "GET", path }).catch((error: unknown) => {
    if (error instanceof ApiError && [404, ...statuses].includes(error.status)) return null;
    throw error;
  });

export const list = async ({ cluster }: Api, path: string): Promise<readonly JsonObject[]> =>
  objectsAt(await readObject(cluster, path), "items");

export async function remove({ cluster }: Api, path: string, body?: Json): Promise<void> {
  await cluster
    .ask({ method: "DELETE", path, ...(body !== undefined && { body }) })
    .catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
}

const waitSeconds = 300;

/** @param reason why the wait can last, for the error after five minutes */
export async function waitUntil(
  { interruption }: Interruptible,
  isDone: () => Promise<boolean>,
  reason: string,
): Promise<void> {
  const deadline = performance.now() + waitSeconds * 1_000;
  while (!(await isDone())) {
    if (performance.now() > deadline) throw new Error(`not done after ${waitSeconds} s: ${reason}`);
    await sleep(500, undefined, { signal: interruption });
  }
}

export const waitUntilGone = (
  context: Api & Interruptible,
  path: string,
  reason: string,
): Promise<void> =>
  waitUntil(context, async () => (await readObject(context.cluster, path)) === null, reason);
