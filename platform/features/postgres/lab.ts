import { type JsonObject, numberAt, objectAt, textAt } from "../../../base/json";
import type { ApiClient } from "../../../lab/kubernetes/apiClient";
import { type ApiObject, isReady, uidOf } from "../../../lab/kubernetes/apiObject";
import { definitions } from "../../../lab/kubernetes/definitions/schema";
import type { FeatureLab } from "../../../lab/kubernetes/models/model";
import { modelledLabel } from "../../../lab/kubernetes/models/render";
import { ownConditions, writeStatus } from "../../../lab/kubernetes/statusConditions";
import { barmanApi } from "./backups";
import { barmanCloud, cloudNativePg } from "./chart";
import { cnpgApi, podLabels } from "./databases";

/** The charts mark their CRDs themselves. */
const keptDefinitions = (apiVersion: string, ...kinds: readonly string[]): readonly ApiObject[] =>
  definitions(apiVersion, "Namespaced", ...kinds).map((definition) => ({
    ...definition,
    metadata: { ...definition.metadata, annotations: { "helm.sh/resource-policy": "keep" } },
  }));

function podSpec(spec: JsonObject, matchLabels: JsonObject): JsonObject {
  const { podAntiAffinityType, nodeAffinity, ...placement } = objectAt(spec, "affinity");
  const apart = [{ topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels } }];
  return {
    ...placement,
    affinity: {
      ...(nodeAffinity !== undefined && { nodeAffinity }),
      ...(podAntiAffinityType === "required" && {
        podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart },
      }),
    },
    securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
    containers: [
      {
        name: "postgres",
        image: textAt(spec, "imageName"),
        resources: objectAt(spec, "resources"),
        securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
      },
    ],
  };
}

/** The operator manages pods and claims itself. A StatefulSet gives them the same places. */
export function instancesOf(cluster: ApiObject): ApiObject {
  const { apiVersion, kind, metadata } = cluster;
  const { name } = metadata;
  const spec = objectAt(cluster, "spec");
  const matchLabels = podLabels(name);
  const claim = {
    storageClassName: textAt(spec, "storage", "storageClass"),
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: {
      name,
      namespace: textAt(metadata, "namespace"),
      labels: modelledLabel,
      ownerReferences: [{ apiVersion, kind, name, uid: uidOf(cluster), controller: true }],
    },
    spec: {
      replicas: numberAt(spec, "instances"),
      ordinals: { start: 1 },
      podManagementPolicy: "Parallel",
      selector: { matchLabels },
      template: {
        metadata: { labels: { ...matchLabels, "cnpg.io/podRole": "instance", ...modelledLabel } },
        spec: podSpec(spec, matchLabels),
      },
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
    },
  };
}

/** By UID. The status of a cluster has no `observedGeneration`. */
const appliedGenerations = new Map<string, number>();

/** A drill that runs real instances creates this namespace, and replaces the model. */
export const realInstances = "real-postgres";

/** A cluster is ready with all its pods. Its users and databases are applied while it is. */
async function reconcile(client: ApiClient): Promise<void> {
  const namespaces = await client.list("v1", "Namespace");
  if (namespaces.some(({ metadata }) => metadata.name === realInstances)) return;
  const ready = new Set<string>();
  const idOf = (object: ApiObject, name: string): string =>
    `${textAt(object, "metadata", "namespace")}/${name}`;
  for (const cluster of await client.list(cnpgApi, "Cluster")) {
    const { name } = cluster.metadata;
    const namespace = textAt(cluster, "metadata", "namespace");
    const generation = numberAt(cluster, "metadata", "generation");
    if (appliedGenerations.get(uidOf(cluster)) !== generation) {
      await client.apply(instancesOf(cluster), { manager: cloudNativePg.name });
      appliedGenerations.set(uidOf(cluster), generation);
    }
    const labelSelector = `cnpg.io/cluster=${name}`;
    const pods = await client.list("v1", "Pod", { namespace, labelSelector });
    const isTrue = pods.filter(isReady).length === numberAt(cluster, "spec", "instances");
    const condition = { type: "Ready", isTrue, reason: "Simulated", message: "" };
    const conditions = ownConditions(cluster, [condition]);
    await writeStatus(client, cluster, { conditions });
    if (isTrue) ready.add(idOf(cluster, name));
  }
  for (const kind of ["DatabaseRole", "Database"]) {
    for (const object of await client.list(cnpgApi, kind)) {
      if (!ready.has(idOf(object, textAt(object, "spec", "cluster", "name")))) continue;
      await writeStatus(client, object, { applied: true });
    }
  }
}

/** No PostgreSQL runs in the lab, and no instance is a primary. The drill `postgres` has the real operator. */
const models: FeatureLab = {
  [cloudNativePg.name]: {
    objects: () =>
      keptDefinitions(cnpgApi, "Cluster", "Database", "DatabaseRole", "ScheduledBackup"),
    controllers: [{ name: "clusters", reconcile }],
  },
  [barmanCloud.name]: { objects: () => keptDefinitions(barmanApi, "ObjectStore") },
};

export default models;
