import { setTimeout as sleep } from "node:timers/promises";
import { UnreachableError } from "../../components/shared/kubernetes/connection";
import { messageOf } from "../../base/messageOf";
import type { ApiClient } from "./apiClient";
import type { WatchedClient } from "./watchedClient";

/** Simulates a controller whose pod runs no real process. */
export interface Controller {
  /** Name in messages. */
  readonly name: string;
  readonly reconcile: (client: ApiClient) => Promise<void>;
}

export interface ControllerOptions {
  /** Ends the controllers. */
  readonly signal: AbortSignal;
  /** Receives each new error message once. */
  readonly say: (event: string) => void;
}

/** Changes within this time cause one reconciliation. */
const debounceMilliseconds = 50;
const intervalMilliseconds = 2_000;
const retryMilliseconds = 500;

/** Runs each controller after every change, until the signal. */
export async function runControllers(
  client: WatchedClient,
  controllers: readonly Controller[],
  { signal, say }: ControllerOptions,
): Promise<void> {
  const messages = new Map<string, string>();
  while (!signal.aborted) {
    const { revision } = client;
    let pause = intervalMilliseconds;
    for (const { name, reconcile } of controllers) {
      const error: unknown = await reconcile(client).catch((thrown: unknown) => thrown);
      if (error !== undefined) pause = retryMilliseconds;
      // The API server may be down for a while.
      const isExpected = error === undefined || error instanceof UnreachableError;
      const message = isExpected ? "" : `${name}: ${messageOf(error)}`;
      if (message !== "" && messages.get(name) !== message) say(message);
      messages.set(name, message);
    }
    await client.change(revision, pause, signal);
    await sleep(debounceMilliseconds, undefined, { signal }).catch(() => undefined);
  }
}
