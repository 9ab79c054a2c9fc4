import { setTimeout as sleep } from "node:timers/promises";
import { type Connection, isNotFound } from "../../components/kubernetes/connection";
import { type Json, type JsonObject, objectsAt } from "../../config/json";
import type { CheckContext } from "../doctor/checkContext";

/** Something that a removed application has left. */
export interface Leftover {
  /** As the question lists it: `database app_wiki (12 MB)`. */
  readonly what: string;
  /** `--keep-backups` leaves it. */
  readonly isBackup?: true;
  /** Returns when it is gone. After a failure or an interruption, the next run finds the rest. */
  readonly delete: () => Promise<void>;
}

export interface PurgeContext extends Pick<CheckContext, "settings" | "secrets" | "run" | "stack"> {
  /** Of the application, and of its namespace. */
  readonly name: string;
  readonly cluster: Pick<Connection, "ask" | "askText">;
  /** A file for kubectl. */
  readonly kubeconfig: string;
  readonly interruption: AbortSignal;
}

/** Looks for one kind of leftover, and changes no data. */
export interface LeftoverSearch {
  /** What it looks for, such as `bucket`. */
  readonly kind: string;
  readonly find: (context: PurgeContext) => Promise<readonly Leftover[]>;
}

type Api = Pick<PurgeContext, "cluster">;

const unlessMissing = (error: unknown): undefined => {
  if (!isNotFound(error)) throw error;
  return undefined;
};

export const read = ({ cluster }: Api, path: string): Promise<Json | undefined> =>
  cluster.ask({ method: "GET", path }).catch(unlessMissing);

export const list = async (context: Api, path: string): Promise<readonly JsonObject[]> =>
  objectsAt(await read(context, path), "items");

export async function remove({ cluster }: Api, path: string, body?: Json): Promise<void> {
  await cluster
    .ask({ method: "DELETE", path, ...(body !== undefined && { body }) })
    .catch(unlessMissing);
}

const waitSeconds = 300;

/** @param reason why the wait can last, for the error after five minutes */
export async function waitUntil(
  { interruption }: Pick<PurgeContext, "interruption">,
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
  context: Pick<PurgeContext, "cluster" | "interruption">,
  path: string,
  reason: string,
): Promise<void> =>
  waitUntil(context, async () => (await read(context, path)) === undefined, reason);
