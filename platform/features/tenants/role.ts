import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { rbacGroup } from "../../../base/kubernetes/roles";
import { readVerbs, type RoleRule, type Tenant, writeVerbs } from "./requests";

export const roleName = "hybrid-tenant";

/** The kinds that a tenant writes, by API group, each with the most objects that it can have. */
const writable = {
  "": { configmaps: 60, secrets: 60, serviceaccounts: 20, services: 40 },
  apps: { deployments: 30, statefulsets: 10 },
  batch: { jobs: 60, cronjobs: 10 },
  autoscaling: { horizontalpodautoscalers: 10 },
  "gateway.networking.k8s.io": { httproutes: 20 },
  "bitnami.com": { sealedsecrets: 30 },
};

/** With all kinds of `kubectl get all`. */
const readable = {
  "": [
    "pods/log",
    "events",
    "namespaces",
    "resourcequotas",
    "limitranges",
    "endpoints",
    "replicationcontrollers",
  ],
  apps: ["replicasets", "controllerrevisions", "daemonsets"],
  "events.k8s.io": ["events"],
  "discovery.k8s.io": ["endpointslices"],
  "metrics.k8s.io": ["pods"],
  "cilium.io": ["ciliumnetworkpolicies"],
  "source.toolkit.fluxcd.io": [
    "buckets",
    "externalartifacts",
    "gitrepositories",
    "helmcharts",
    "helmrepositories",
    "ocirepositories",
  ],
  "kustomize.toolkit.fluxcd.io": ["kustomizations"],
  "helm.toolkit.fluxcd.io": ["helmreleases"],
  "notification.toolkit.fluxcd.io": ["alerts", "providers", "receivers"],
};

/** Entries of the quota, so that no tenant fills etcd. */
export const objectCounts: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries({
    ...writable,
    // A Deployment keeps ten former ReplicaSets.
    apps: { ...writable.apps, replicasets: 11 * writable.apps.deployments },
    "coordination.k8s.io": { leases: 5 },
  }).flatMap(([group, counts]) =>
    Object.entries(counts).map(([resource, count]) => [
      `count/${resource}${group && "."}${group}`,
      String(count),
    ]),
  ),
);

const rule = (group: string, resources: readonly string[], verbs: readonly string[]): RoleRule => ({
  apiGroups: [group],
  resources,
  verbs,
});

/**
 * The role of every tenant. The role `edit` would allow network policies, disruption budgets and tokens of
 * ServiceAccounts, and each chart can add its kinds to it, such as certificates and secret stores.
 */
export const tenantRole = (more: readonly RoleRule[]): PlannedObject =>
  kubernetesObject({
    apiVersion: `${rbacGroup}/v1`,
    kind: "ClusterRole",
    metadata: { name: roleName },
    rules: [
      ...Object.entries(writable).map(([group, kinds]) =>
        rule(group, Object.keys(kinds), writeVerbs),
      ),
      ...Object.entries(readable).map(([group, resources]) => rule(group, resources, readVerbs)),
      rule("", ["pods", "persistentvolumeclaims"], writeVerbs),
      rule("", ["pods/exec", "pods/attach", "pods/portforward"], ["get", "create"]),
      rule("", ["pods/ephemeralcontainers"], ["patch"]),
      rule("apps", ["deployments/scale", "statefulsets/scale"], ["get", "update", "patch"]),
      ...more,
    ],
  });

/** Binds a ClusterRole in the namespace of a tenant. */
export const bindingOf = (
  { namespace }: Tenant,
  role: string,
  subjects: readonly { readonly kind: "Group" | "ServiceAccount"; readonly name: string }[],
): PlannedObject =>
  kubernetesObject({
    apiVersion: `${rbacGroup}/v1`,
    kind: "RoleBinding",
    metadata: { name: role, namespace },
    roleRef: { apiGroup: rbacGroup, kind: "ClusterRole", name: role },
    subjects: subjects.map((subject) => ({
      ...subject,
      ...(subject.kind === "Group" ? { apiGroup: rbacGroup } : { namespace }),
    })),
  });
