import { setTimeout as sleep } from "node:timers/promises";
import type { Connection } from "../../../../components/shared/kubernetes/connection";
import { type Json, type JsonObject, objectsAt, textAt } from "../../../../base/json";
import { isReady, uidOf } from "../../../../lab/kubernetes/apiObject";

/** A terminating pod can still have the condition `Ready`. */
const serves = (pod: JsonObject): boolean =>
  isReady(pod) && textAt(pod, "metadata", "deletionTimestamp") === "";

/**
 * Watches pods while `work` runs.
 *
 * @returns the number of ready pods at the start, and each later change of that number
 * @throws Error if the watch ends early, because it may have missed a change
 */
export async function readyPodsDuring(
  api: Pick<Connection, "ask" | "lines">,
  namespace: string,
  labels: Readonly<Record<string, string>>,
  work: () => Promise<unknown>,
): Promise<readonly number[]> {
  const path = `/api/v1/namespaces/${namespace}/pods`;
  const labelSelector = Object.entries(labels)
    .map((label) => label.join("="))
    .join();
  const counts: number[] = [];
  const ending = new AbortController();
  const note = (count: number): void => {
    if (count !== counts.at(-1)) counts.push(count);
  };
  const list = (): Promise<Json> => api.ask({ method: "GET", path, query: { labelSelector } });
  let failure: string | undefined;
  const watch = { isOpen: false };
  const follow = async (listed: Json): Promise<void> => {
    const ready = new Set(objectsAt(listed, "items").filter(serves).map(uidOf));
    note(ready.size);
    watch.isOpen = true;
    const resourceVersion = textAt(listed, "metadata", "resourceVersion");
    const query = { labelSelector, resourceVersion, watch: "true", timeoutSeconds: "86400" };
    for await (const line of api.lines(path, query, ending.signal)) {
      const { type, object } = JSON.parse(line) as { type: string; object: JsonObject };
      if (type === "ERROR") {
        failure = textAt(object, "message");
        return;
      }
      if (type !== "DELETED" && serves(object)) ready.add(uidOf(object));
      else ready.delete(uidOf(object));
      note(ready.size);
    }
  };
  // The lab's only API server restarts for a new admission configuration. No pod changes while it is down.
  const followAcrossRestarts = async (first: Json): Promise<void> => {
    await follow(first).catch(() => undefined);
    while (failure === undefined && !ending.signal.aborted) {
      watch.isOpen = false;
      await sleep(100);
      await list()
        .then(follow)
        .catch(() => undefined);
    }
  };
  void followAcrossRestarts(await list());
  try {
    await work();
    const reason = failure ?? (watch.isOpen ? undefined : "the API server did not return");
    if (reason !== undefined) throw new Error(`the watch of ${path} ended early: ${reason}`);
    return counts;
  } finally {
    ending.abort();
  }
}
