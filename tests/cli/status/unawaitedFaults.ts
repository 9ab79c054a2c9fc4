import { selects } from "../../../cli/health/pods/podFit";
import { platformParts } from "../../../cli/health/status/platformParts";
import { claimNamesOf, nameOf, namespaceOf } from "../../../cli/stack/cluster/objects";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../base/json";
import type { Service } from "../../../base/kubernetes/kinds/builtIn";
import type { Settings } from "../../../config/sections/settings";
import { ago, conditions, type StatusCluster } from "../../support/statusCluster";

export const kindOf = (object: JsonObject): string => textAt(object, "kind");

export const idOf = (object: JsonObject): string =>
  [namespaceOf(object), nameOf(object)].filter(Boolean).join("/");

function pluralOf(object: JsonObject): string {
  const kind = kindOf(object).toLowerCase();
  return kind === "expansiontemplate"
    ? kind
    : `${kind.replace(/(?<!a)y$/, "ie").replace(/s$/, "se")}s`;
}

/** As kubectl names it, with its group. */
export const resourceOf = (object: JsonObject): string =>
  [pluralOf(object), ...textAt(object, "apiVersion").split("/").slice(0, -1)].join(".");

export function pathOf(object: JsonObject): `/api${string}` {
  const version = textAt(object, "apiVersion");
  return `/api${version === "v1" ? "" : "s"}/${version}/${pluralOf(object)}`;
}

export function put(
  api: StatusCluster,
  object: JsonObject,
  ...changes: readonly JsonObject[]
): void {
  api.set(pathOf(object), idOf(object), object, ...changes);
}

interface Target {
  readonly api: StatusCluster;
  readonly settings: Settings;
  /** All that the program renders. */
  readonly objects: readonly JsonObject[];
  readonly object: JsonObject;
  /** The report must quote it, or name the object. */
  readonly message: string;
}

type Fault = (target: Target) => void;

const withStatus =
  (status: (message: string) => JsonObject): Fault =>
  ({ api, object, message }) => {
    put(api, object, { status: status(message) });
  };

const stated = (type: string, status: string, message: string): JsonObject =>
  objectAt(conditions(type, status, { message, lastTransitionTime: ago(7_200) }), "status");

const condition = (type: string, status = "False"): Fault =>
  withStatus((message) => stated(type, status, message));

const notReady = condition("Ready");

const notSynced = withStatus((message) => ({
  syncStatus: "Failed",
  ...stated("Available", "False", message),
}));

const waiting = (message: string): JsonObject => ({
  state: { waiting: { reason: "CreateContainerError", message } },
});

/** Prometheus Operator creates a StatefulSet. */
function asWorkload(object: JsonObject): JsonObject {
  if (kindOf(object) !== "Prometheus") return object;
  const labels = {
    "app.kubernetes.io/name": "prometheus",
    ...objectAt(object, "spec", "podMetadata", "labels"),
  };
  const template = { metadata: { labels }, spec: objectAt(object, "spec") };
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name: `prometheus-${nameOf(object)}`, namespace: namespaceOf(object) },
    spec: { replicas: 1, selector: { matchLabels: labels }, template },
  };
}

/** Gives a workload one pod, which is not ready. */
function withPod({ api, object }: Target, change: JsonObject): void {
  api.delete(idOf(object), "pods", "deployments", "daemonSets", "statefulSets");
  put(api, object);
  api.set("pods", idOf(object), objectAt(object, "spec", "template"), change);
}

const failedPod: Fault = (target) => {
  const name = textAt(
    objectsAt(target.object, "spec", "template", "spec", "containers")[0],
    "name",
  );
  withPod(target, {
    spec: { nodeName: target.settings.nodes[0]?.name ?? "" },
    status: { phase: "Pending", containerStatuses: [{ name, ...waiting(target.message) }] },
  });
};

const unboundPod: Fault = (target) => {
  const message = `pod has unbound immediate PersistentVolumeClaims: ${target.message}`;
  withPod(target, { status: { phase: "Pending", ...stated("PodScheduled", "False", message) } });
};

/** The fault shows in the workload whose pods use the object. Without such a workload, nothing reports it. */
const throughPods =
  (uses: (pod: JsonObject, object: JsonObject) => boolean, fault: Fault): Fault =>
  (target) => {
    const object = target.objects
      .filter((one) => namespaceOf(one) === namespaceOf(target.object))
      .map(asWorkload)
      .filter((one) => one["apiVersion"] === "apps/v1")
      .find((one) => uses(objectAt(one, "spec", "template"), target.object));
    if (object) fault({ ...target, object });
  };

/** By resource: how the cluster shows that an object has not become ready. */
export const faults: Readonly<Record<string, Fault>> = {
  "deployments.apps": failedPod,
  "daemonsets.apps": failedPod,
  "jobs.batch": (target) => {
    const { api, object } = target;
    const name = nameOf(object);
    failedPod(target);
    put(api, object, { metadata: { creationTimestamp: ago(7_200) } });
    const ownerReferences = [{ kind: "Job", name, controller: true }];
    api.set("pods", idOf(object), { metadata: { ownerReferences, labels: { "job-name": name } } });
  },
  services: throughPods(
    (pod, service: Service) => selects({ matchLabels: service.spec?.selector ?? {} }, pod),
    failedPod,
  ),
  persistentvolumeclaims: throughPods(
    (pod, claim) => claimNamesOf(pod).includes(nameOf(claim)),
    unboundPod,
  ),
  "releases.helm": ({ api, settings, object, message }) => {
    for (const { release, namespace, name } of platformParts(settings).flatMap(
      (part) => part.expected,
    ))
      if (release === nameOf(object)) api.fail(`${namespace}/${name}`, waiting(message));
  },
  "gatewayclasses.gateway.networking.k8s.io": condition("Accepted"),
  "gateways.gateway.networking.k8s.io": condition("Accepted"),
  "httproutes.gateway.networking.k8s.io": withStatus((message) => ({
    parents: [stated("Accepted", "False", message)],
  })),
  "certificates.cert-manager.io": notReady,
  "clusterissuers.cert-manager.io": notReady,
  "ciliumnetworkpolicies.cilium.io": condition("Valid"),
  "ciliumclusterwidenetworkpolicies.cilium.io": condition("Valid"),
  "ciliumloadbalancerippools.cilium.io": condition("cilium.io/PoolConflict", "True"),
  "ciliuml2announcementpolicies.cilium.io": condition("io.cilium/bad-service-selector", "True"),
  "clusterzones.dns.cav.enablers.ob": notSynced,
  "clusterrrsets.dns.cav.enablers.ob": notSynced,
  "clustersecretstores.external-secrets.io": notReady,
  "externalsecrets.external-secrets.io": notReady,
  "pushsecrets.external-secrets.io": notReady,
  "gitrepositories.source.toolkit.fluxcd.io": notReady,
  "kustomizations.kustomize.toolkit.fluxcd.io": notReady,
  "domainmappings.serving.knative.dev": notReady,
  "triggers.eventing.knative.dev": notReady,
  "pingsources.sources.knative.dev": notReady,
  "managedresourceactivationpolicies.apiextensions.crossplane.io": condition("Healthy"),
  "expansiontemplate.expansion.gatekeeper.sh": withStatus((message) => ({
    byPod: [{ errors: [{ message }] }],
  })),
  "scheduledbackups.postgresql.cnpg.io": withStatus((error) => ({ error })),
  "serviceaccounts.talos.dev": withStatus((failureReason) => ({ failureReason })),
};
