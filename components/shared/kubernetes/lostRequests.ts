import type { JsonObject } from "../../../base/json";
import { poll } from "../../../base/wait";
import {
  ApiError,
  type Call,
  type Connection,
  ignoreNotFound,
  UnreachableError,
} from "./connection";

/* How a hook outlasts a lost request outside of its waits. The API server may have executed such a request. */

type Api = Pick<Connection, "ask">;

/** Longer than the 30 seconds after which a request without an answer fails. */
const patienceSeconds = 60;

/** Whether the same request can succeed later. A refusal, such as 401 or 403, cannot. */
export const isLostRequest = (error: unknown): boolean =>
  error instanceof UnreachableError ||
  (error instanceof ApiError && (error.status >= 500 || error.status === 429));

/**
 * Repeats a step while its requests are lost. The step only reads, or it looks before it writes.
 *
 * @throws the last error after a minute
 */
export const untilAnswered = <T>(step: () => Promise<T>): Promise<T> =>
  poll<T>(step, {
    seconds: patienceSeconds,
    pollSeconds: 1,
    tolerates: isLostRequest,
    onTimeout: ({ error }) => {
      throw error;
    },
  });

/** The object at a path; undefined if there is none. The caller names the kind. */
export async function findObject(api: Api, path: string): Promise<JsonObject | undefined> {
  const object = await untilAnswered(() => api.ask({ method: "GET", path })).catch(ignoreNotFound);
  return (object ?? undefined) as JsonObject | undefined;
}

/** Sends a write. If it is lost, it is repeated only while a new look shows that it is still needed. */
export async function writeOnce(
  api: Api,
  call: Call,
  isStillNeeded: () => Promise<boolean>,
): Promise<void> {
  let isRepeat = false;
  await untilAnswered(async () => {
    if (isRepeat && !(await isStillNeeded())) return;
    isRepeat = true;
    await api.ask(call);
  });
}
