import type { Connection } from "../../../components/kubernetes/connection";
import { type JsonObject, objectsAt, textAt } from "../../../config/base/json";
import { messageOf } from "../../../config/base/messageOf";
import { isReady, uidOf } from "../../../lab/kubernetes/apiObject";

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
  const list = await api.ask({ method: "GET", path, query: { labelSelector } });
  const ready = new Set(objectsAt(list, "items").filter(serves).map(uidOf));
  const counts = [ready.size];
  const ending = new AbortController();
  const follow = async (): Promise<string> => {
    const resourceVersion = textAt(list, "metadata", "resourceVersion");
    const query = { labelSelector, resourceVersion, watch: "true", timeoutSeconds: "86400" };
    for await (const line of api.lines(path, query, ending.signal)) {
      const { type, object } = JSON.parse(line) as { type: string; object: JsonObject };
      if (type === "ERROR") return textAt(object, "message");
      if (type !== "DELETED" && serves(object)) ready.add(uidOf(object));
      else ready.delete(uidOf(object));
      if (ready.size !== counts.at(-1)) counts.push(ready.size);
    }
    return "the API server closed it";
  };
  let failure: string | undefined;
  void follow()
    .catch(messageOf)
    .then((reason) => (failure = reason));
  try {
    await work();
    if (failure !== undefined) throw new Error(`the watch of ${path} ended early: ${failure}`);
    return counts;
  } finally {
    ending.abort();
  }
}
