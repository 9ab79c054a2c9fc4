import { ApiError, type Connection } from "../../../components/kubernetes/connection";
import { type Json, type JsonObject, objectsAt } from "../../../config/json";
import { NotYet } from "../../base/wait";
import type { StackContext } from "../context";

/* Requests for Kubernetes objects that need not exist. */

export interface Api {
  readonly cluster: Pick<Connection, "ask">;
}

type Waiting = Pick<StackContext, "wait">;

const unless =
  (...statuses: readonly number[]) =>
  (error: unknown): null => {
    if (error instanceof ApiError && statuses.includes(error.status)) return null;
    throw error;
  };

/** @returns null if it does not exist, or has one of the other statuses */
export const readObject = (
  cluster: Api["cluster"],
  path: string,
  statuses: readonly number[] = [],
): Promise<Json> => cluster.ask({ method: "GET", path }).catch(unless(404, ...statuses));

export const list = async ({ cluster }: Api, path: string): Promise<readonly JsonObject[]> =>
  objectsAt(await readObject(cluster, path), "items");

export async function remove({ cluster }: Api, path: string, body?: Json): Promise<void> {
  await cluster
    .ask({ method: "DELETE", path, ...(body !== undefined && { body }) })
    .catch(unless(404));
}

/** @param reason why the wait can last, for the error after five minutes */
export const waitUntil = (
  { wait }: Waiting,
  isDone: () => Promise<boolean>,
  reason: string,
): Promise<unknown> =>
  wait.until(async () => (await isDone()) || new NotYet(reason), {
    what: "the cluster",
    seconds: 300,
  });

/** @param reason why the wait can last */
export async function waitUntilGone(
  { cluster, wait }: Api & Waiting,
  path: string,
  reason: string,
): Promise<void> {
  await wait.until(async () => (await readObject(cluster, path)) && new NotYet(reason), {
    what: `the deletion of ${path.split("/").slice(-2).join("/")}`,
    seconds: 300,
  });
}
