import type { Json, JsonObject } from "../../../../../base/json";
import type { ApiObject } from "../../../../../lab/kubernetes/apiObject";

/** An object that breaks one rule, or none. */
export type Case = readonly [title: string, object: ApiObject];

/** The cases of one rule. */
export interface Cases {
  readonly refused: readonly Case[];
  readonly accepted: readonly Case[];
}

export const apiVersions = {
  Namespace: "v1",
  Pod: "v1",
  Service: "v1",
  ConfigMap: "v1",
  PersistentVolume: "v1",
  PersistentVolumeClaim: "v1",
  ReplicationController: "v1",
  Deployment: "apps/v1",
  StatefulSet: "apps/v1",
  DaemonSet: "apps/v1",
  ReplicaSet: "apps/v1",
  Job: "batch/v1",
  CronJob: "batch/v1",
  StorageClass: "storage.k8s.io/v1",
  Ingress: "networking.k8s.io/v1",
  Gateway: "gateway.networking.k8s.io/v1",
  HTTPRoute: "gateway.networking.k8s.io/v1",
  CiliumNetworkPolicy: "cilium.io/v2",
  MariaDB: "k8s.mariadb.com/v1alpha1",
  HelmRelease: "helm.toolkit.fluxcd.io/v2",
  HelmChart: "source.toolkit.fluxcd.io/v1",
  Zone: "dns.cav.enablers.ob/v1alpha2",
} as const;

type Kind = keyof typeof apiVersions;
const clusterScoped: readonly Kind[] = ["Namespace", "PersistentVolume", "StorageClass"];

export const objectOf = (kind: Kind, fields: JsonObject, metadata: JsonObject = {}): ApiObject => ({
  apiVersion: apiVersions[kind],
  kind,
  metadata: {
    name: "case",
    ...(!clusterScoped.includes(kind) && { namespace: "own" }),
    ...metadata,
  },
  ...fields,
});

export const labels = { app: "web", owner: "me" };
export const container = { name: "web", image: "ghcr.io/me/web:1.0.0" };

export const workloadKinds = [
  "Pod",
  "Deployment",
  "StatefulSet",
  "DaemonSet",
  "ReplicaSet",
  "ReplicationController",
  "Job",
  "CronJob",
  "Knative Service",
] as const;

export function workload(
  kind: (typeof workloadKinds)[number],
  pod: JsonObject = {},
  { spec = {}, podLabels = labels }: { spec?: JsonObject; podLabels?: JsonObject } = {},
): ApiObject {
  const restart = kind.endsWith("Job") && { restartPolicy: "Never" };
  const template = {
    metadata: { labels: podLabels },
    spec: { containers: [container], ...restart, ...pod },
  };
  if (kind === "Pod") return objectOf(kind, { spec: template.spec }, template.metadata);
  if (kind === "Knative Service")
    return { ...objectOf("Service", { spec: { template } }), apiVersion: "serving.knative.dev/v1" };
  if (kind === "CronJob")
    return objectOf(kind, { spec: { schedule: "0 4 * * *", jobTemplate: { spec: { template } } } });
  const selector = apiVersions[kind] === "apps/v1" && { selector: { matchLabels: { app: "web" } } };
  return objectOf(kind, { spec: { ...selector, template, ...spec } });
}

/** A Deployment with these fields in its container. */
export const running = (own: JsonObject, pod: JsonObject = {}): ApiObject =>
  workload("Deployment", { containers: [{ ...container, ...own }], ...pod });

export const claimSpec = (storageClassName: string, mode = "ReadWriteOnce"): JsonObject => ({
  storageClassName,
  accessModes: [mode],
  resources: { requests: { storage: "1Gi" } },
});

/** A route that the shared Gateway serves with TLS. */
export const route = (spec: JsonObject = {}, namespace = "own"): ApiObject =>
  objectOf(
    "HTTPRoute",
    {
      spec: {
        parentRefs: [parent({ sectionName: "www" })],
        hostnames: ["www.example.org"],
        ...spec,
      },
    },
    { namespace },
  );

export const parent = (fields: JsonObject = {}): Json => ({
  name: "shared",
  namespace: "gateway",
  ...fields,
});

export const issuer = { annotations: { "cert-manager.io/cluster-issuer": "letsencrypt" } };

export const ingress = (
  { host = "www.example.org", port = 80, tls = [host] as Json[] } = {},
  metadata: JsonObject = issuer,
): ApiObject => {
  const backend = { service: { name: "web", port: { number: port } } };
  const rules = [{ host, http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }];
  return objectOf("Ingress", { spec: { tls: [{ hosts: tls }], rules } }, metadata);
};
