import { type JsonObject, numberAt, objectAt, textAt, valueAt } from "../../config/json";
import { type ApiObject, isReady } from "./apiObject";
import { modelledLabel } from "./models/render";

/** On the objects of a cluster: the generation of the `MariaDB` object that they were made from. */
export const generationKey = "lab.hybrid.cluster/generation";

/** Labels that mariadb-operator gives the pods of a cluster. */
const labelsOf = ({ metadata: { name } }: ApiObject): JsonObject => ({
  "app.kubernetes.io/name": "mariadb",
  "app.kubernetes.io/instance": name,
});

/** Like the operator, keeps the pods of one cluster on different nodes. */
const affinityOf = (cluster: ApiObject): JsonObject => ({
  nodeAffinity: objectAt(cluster, "spec", "affinity", "nodeAffinity"),
  podAntiAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [
      { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: labelsOf(cluster) } },
    ],
  },
});

const container = (name: string, source: JsonObject): JsonObject => ({
  name,
  image: textAt(source, "image"),
  resources: objectAt(source, "resources"),
});

function podSpec(cluster: ApiObject): JsonObject {
  const spec = objectAt(cluster, "spec");
  return {
    affinity: affinityOf(cluster),
    tolerations: valueAt(spec, "tolerations") ?? [],
    priorityClassName: textAt(spec, "priorityClassName"),
    initContainers: [container("init", objectAt(spec, "galera", "initContainer"))],
    containers: [container("mariadb", spec), container("agent", objectAt(spec, "galera", "agent"))],
  };
}

function claimTemplate(cluster: ApiObject): JsonObject {
  const { storageClassName = "", size = "" } = objectAt(cluster, "spec", "storage");
  const resources = { requests: { storage: size } };
  return {
    metadata: { name: "storage" },
    spec: { storageClassName, accessModes: ["ReadWriteOnce"], resources },
  };
}

/** The PodDisruptionBudget and the StatefulSet that mariadb-operator creates for a Galera cluster. */
export function galeraObjects(cluster: ApiObject): readonly ApiObject[] {
  const { apiVersion, kind, metadata } = cluster;
  const { name } = metadata;
  const owner = { apiVersion, kind, name, uid: textAt(metadata, "uid"), controller: true };
  const own = {
    name,
    namespace: textAt(metadata, "namespace"),
    labels: modelledLabel,
    annotations: { [generationKey]: String(numberAt(metadata, "generation")) },
    ownerReferences: [owner],
  };
  const matchLabels = labelsOf(cluster);
  const annotations = objectAt(cluster, "spec", "podMetadata", "annotations");
  return [
    {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: own,
      spec: {
        serviceName: `${name}-internal`,
        replicas: numberAt(cluster, "spec", "replicas"),
        podManagementPolicy: "Parallel",
        updateStrategy: { type: "OnDelete" },
        selector: { matchLabels },
        template: {
          metadata: { labels: { ...matchLabels, ...modelledLabel }, annotations },
          spec: podSpec(cluster),
        },
        volumeClaimTemplates: [claimTemplate(cluster)],
      },
    },
    {
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata: own,
      spec: { ...objectAt(cluster, "spec", "podDisruptionBudget"), selector: { matchLabels } },
    },
  ];
}

/** The state of an update. Like the operator, the lab restarts an outdated pod only while all pods are ready. */
export function galeraUpdate(
  statefulSet: ApiObject,
  pods: readonly ApiObject[],
): { readonly isComplete: boolean; readonly nextRestart?: ApiObject | undefined } {
  const ready = pods.filter((pod) => isReady(pod) && !("deletionTimestamp" in pod.metadata));
  const isObserved =
    numberAt(statefulSet, "status", "observedGeneration") ===
    numberAt(statefulSet, "metadata", "generation");
  if (!isObserved || ready.length < numberAt(statefulSet, "spec", "replicas")) {
    return { isComplete: false };
  }
  const revision = textAt(statefulSet, "status", "updateRevision");
  const nextRestart = ready.find(
    (pod) => textAt(pod, "metadata", "labels", "controller-revision-hash") !== revision,
  );
  return { isComplete: nextRestart === undefined, nextRestart };
}
