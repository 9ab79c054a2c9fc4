import { type JsonObject, objectsAt } from "../../../base/json";
import type { Pod, StatefulSet } from "../../../base/kubernetes/kinds/builtIn";
import type { Connection } from "./connection";

export interface Member {
  readonly name: string;
  /** Undefined while it is missing or terminates. */
  readonly pod: Pod | undefined;
  /** It has an older template than its StatefulSet. */
  readonly isOutdated: boolean;
}

export interface StatefulSetPods {
  readonly set: StatefulSet | undefined;
  readonly members: readonly Member[];
}

/** A StatefulSet and all pods that it must have; undefined until its controller has read the new template. */
export async function statefulSetPods(
  api: Pick<Connection, "ask">,
  namespace: string,
  setName: string,
  podLabels: object,
): Promise<StatefulSetPods | undefined> {
  const list = async (group: string, kind: string, labels: object): Promise<JsonObject[]> => {
    const path = `${group}/namespaces/${namespace}/${kind}`;
    const labelSelector = Object.entries(labels)
      .map((label) => label.join("="))
      .join(",");
    return objectsAt(await api.ask({ method: "GET", path, query: { labelSelector } }), "items");
  };
  const sets: readonly StatefulSet[] = await list("/apis/apps/v1", "statefulsets", {});
  const set = sets.find(({ metadata }) => metadata?.name === setName);
  if ((set?.status?.observedGeneration ?? 0) < (set?.metadata?.generation ?? 0)) return undefined;

  const pods: readonly Pod[] = await list("/api/v1", "pods", podLabels);
  const wantedRevision = set?.status?.updateRevision ?? "";
  const members = Array.from({ length: set?.spec?.replicas ?? 0 }, (_, index) => {
    const name = `${setName}-${index}`;
    const pod = pods.find(({ metadata }) => metadata?.name === name && !metadata.deletionTimestamp);
    const revision = pod?.metadata?.labels?.["controller-revision-hash"] ?? "";
    return { name, pod, isOutdated: pod !== undefined && revision !== wantedRevision };
  });
  return { set, members };
}
