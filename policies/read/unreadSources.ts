import type { ResourceValidationArgs } from "@pulumi/policy";
import { resourceType } from "../../config/base/pulumi/resourceTypes";
import { isRecord, valueAt } from "../../config/base/values";
import { isOfHybrid } from "./ancestry";
import { insideOf } from "./contents/inside";
import type { KubernetesObject } from "./kubernetesObjects";
import { machineDocuments } from "./machineDocuments";
import { releaseOf } from "./releases";

/* What can bring pods and claims into the cluster that no rule reads. Each function returns the reason, if any. */

/** Kubernetes, and the definitions that the platform installs. */
const knownGroups =
  /^\w*$|(^|\.)(k8s\.io|csi\.x-k8s\.io|talos\.dev|cilium\.io|cert-manager\.io|external-secrets\.io|bitnami\.com|enablers\.ob|k8s\.mariadb\.com|cnpg\.io|gatekeeper\.sh|toolkit\.fluxcd\.io|knative\.dev|monitoring\.coreos\.com|(pkg|apiextensions|keycloak\.m)\.crossplane\.io)$/;

/** Their kinds with pods that no rule reads. */
const unreadKinds =
  /^((PrometheusAgent|ThanosRuler)\.monitoring\.|(Configuration|(Container|ApiServer|Integration)Source|\w+Sink)\..*(knative|crossplane))/;

export function unreadInObject({ kind, group, object }: KubernetesObject): string | undefined {
  if (/^(helm|kustomize)\.toolkit\.fluxcd\.io$/.test(group)) return "Flux applies its objects";
  if (kind === "Namespace" && valueAt(object, "metadata", "annotations", "hybrid.cluster/storage"))
    return "its tenant creates the objects";
  const isRead = knownGroups.test(group) && !unreadKinds.test(`${kind}.${group}`);
  return isRead ? undefined : "no rule knows what its controller creates";
}

/** The databases that a chart of the catalogue can bring, such as that of Authentik. */
const subcharts = ["postgresql", "redis"];

const isFilled = (value: unknown): boolean =>
  typeof value === "object" && value !== null ? Object.keys(value).length > 0 : Boolean(value);

/** The first of some paths that a patch of a machine config sets. */
export const patchedPath = (
  resource: ResourceValidationArgs,
  ...paths: readonly string[]
): string | undefined =>
  paths.find((path) =>
    machineDocuments(resource).documents.some((document) =>
      isFilled(valueAt(document, ...path.split("."))),
    ),
  );

export function unreadInResource(resource: ResourceValidationArgs): string | undefined {
  const { type, props } = resource;
  if (type === resourceType.configurationApply) {
    const path = patchedPath(
      resource,
      "cluster.inlineManifests",
      "cluster.extraManifests",
      "cluster.externalCloudProvider.manifests",
    );
    return path && `Talos applies its ${path}`;
  }
  if (/^(command:|pulumi-nodejs:dynamic)/.test(type))
    return isOfHybrid(resource) ? undefined : "it runs code";
  const doubt = insideOf(resource)?.doubt;
  const release = releaseOf(resource);
  if (doubt !== undefined || release === undefined) return doubt;
  if (release.chart === undefined) return "its chart is not in the catalogue";
  if (release.chart.isPartial) return "the catalogue describes only a part of its chart";
  if (props["postrender"]) return "a post-renderer changes its objects";
  const values = release.value("");
  const key = Object.keys(isRecord(values) ? values : {}).find(
    (key) => /^extra(Objects|Deploy|Manifests)$/.test(key) && isFilled(valueAt(values, key)),
  );
  if (key !== undefined) return `it has values.${key}`;
  const subchart = subcharts.find((name) => valueAt(values, name, "enabled") === true);
  return subchart && `the catalogue does not describe its subchart ${subchart}`;
}
