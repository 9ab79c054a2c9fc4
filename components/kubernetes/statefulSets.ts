import { type Json, numberAt, objectsAt, textAt } from "../../config/base/json";
import type { Connection } from "./connection";

export interface Member {
  readonly name: string;
  /** Undefined while it is missing or terminates. */
  readonly pod: Json | undefined;
  /** It has an older template than its StatefulSet. */
  readonly isOutdated: boolean;
}

/** A StatefulSet and all pods that it must have; undefined until its controller has read the new template. */
export async function statefulSetPods(
  api: Pick<Connection, "ask">,
  namespace: string,
  setName: string,
  podLabels: object,
): Promise<{ readonly set: Json | undefined; readonly members: readonly Member[] } | undefined> {
  const list = async (group: string, kind: string, labels: object): Promise<readonly Json[]> => {
    const path = `${group}/namespaces/${namespace}/${kind}`;
    const labelSelector = Object.entries(labels)
      .map((label) => label.join("="))
      .join(",");
    return objectsAt(await api.ask({ method: "GET", path, query: { labelSelector } }), "items");
  };
  const named = (objects: readonly Json[], name: string): Json | undefined =>
    objects.find((object) => textAt(object, "metadata", "name") === name);
  const set = named(await list("/apis/apps/v1", "statefulsets", {}), setName);
  if (numberAt(set, "status", "observedGeneration") < numberAt(set, "metadata", "generation")) {
    return undefined;
  }
  const pods = (await list("/api/v1", "pods", podLabels)).filter(
    (pod) => textAt(pod, "metadata", "deletionTimestamp") === "",
  );
  const revision = textAt(set, "status", "updateRevision");
  const members = Array.from({ length: numberAt(set, "spec", "replicas") }, (_, index) => {
    const name = `${setName}-${index}`;
    const pod = named(pods, name);
    const own = textAt(pod, "metadata", "labels", "controller-revision-hash");
    return { name, pod, isOutdated: pod !== undefined && own !== revision };
  });
  return { set, members };
}
