import { readyConditionOf } from "../../components/shared/kubernetes/readiness";
import { type JsonObject, numberAt, objectAt, objectsAt, textAt, valueAt } from "../../base/json";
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

const holds = (cluster: ApiObject, wanted: string, value = "True"): boolean =>
  objectsAt(cluster, "status", "conditions").some(
    ({ type, status }) => type === wanted && status === value,
  );

/** Whether no pod has been ready for `clusterHealthyTimeout`. */
function isDown(cluster: ApiObject, pods: readonly ApiObject[], now: number): boolean {
  const timeout = textAt(cluster, "spec", "galera", "recovery", "clusterHealthyTimeout") || "30s";
  const milliseconds = Number.parseInt(timeout, 10) * (timeout.endsWith("m") ? 60_000 : 1_000);
  const isLongDown = (pod: ApiObject): boolean =>
    !isReady(pod) &&
    now - Date.parse(textAt(readyConditionOf(pod), "lastTransitionTime")) >= milliseconds;
  return pods.length > 0 && pods.every(isLongDown);
}

/**
 * What mariadb-operator does next, as the drill `mariadb-operator` shows it. It deletes no pod while one is not ready. Then it
 * updates one at a time, or restarts all at once to end a recovery.
 *
 * @param statefulSet undefined until it has the spec of the cluster
 */
export function galeraStep(
  cluster: ApiObject,
  statefulSet: ApiObject | undefined,
  pods: readonly ApiObject[],
  now = Date.now(),
): {
  readonly conditions: Readonly<Record<string, boolean>>;
  readonly restarts: readonly ApiObject[];
} {
  const ready = pods.filter((pod) => isReady(pod) && !("deletionTimestamp" in pod.metadata));
  const canAct =
    statefulSet !== undefined &&
    valueAt(cluster, "spec", "suspend") !== true &&
    numberAt(statefulSet, "status", "observedGeneration") ===
      numberAt(statefulSet, "metadata", "generation") &&
    ready.length >= numberAt(statefulSet, "spec", "replicas");
  if (!canAct && !holds(cluster, "GaleraConfigured")) {
    return { conditions: { Ready: false }, restarts: [] };
  }
  const isRecovering = holds(cluster, "GaleraReady", "False") || isDown(cluster, pods, now);
  const revision = textAt(statefulSet, "status", "updateRevision");
  const outdated = ready.filter(
    (pod) => textAt(pod, "metadata", "labels", "controller-revision-hash") !== revision,
  );
  const due = isRecovering ? ready : outdated.slice(-1);
  return {
    conditions: {
      Ready: canAct && due.length === 0,
      GaleraReady: canAct || !isRecovering,
      GaleraConfigured: true,
    },
    restarts: canAct ? due : [],
  };
}
