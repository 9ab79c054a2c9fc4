import type { ResourceValidationArgs } from "@pulumi/policy";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { isRecord, valueAt } from "../../base/values";
import { isOfHybrid } from "./ancestry";
import { insideOf } from "./contents/inside";
import type { KubernetesObject } from "./kubernetesObjects";
import { machineDocuments } from "./machineDocuments";
import { type Release, releaseOf } from "./releases";

/* What can bring pods and claims into the cluster that no rule reads. Each function returns the reason, if any. */

/** The domains of Kubernetes, and of the definitions that the platform installs. */
const knownDomains = [
  "k8s.io",
  "csi.x-k8s.io",
  "talos.dev",
  "cilium.io",
  "cert-manager.io",
  "external-secrets.io",
  "bitnami.com",
  "enablers.ob",
  "k8s.mariadb.com",
  "cnpg.io",
  "gatekeeper.sh",
  "toolkit.fluxcd.io",
  "knative.dev",
  "monitoring.coreos.com",
  "pkg.crossplane.io",
  "apiextensions.crossplane.io",
  "keycloak.m.crossplane.io",
];

/** Such as `apps`, or "" for the core group. */
const groupWithoutDomain = /^\w*$/;

const isKnownGroup = (group: string): boolean =>
  groupWithoutDomain.test(group) ||
  knownDomains.some((domain) => `.${group}`.endsWith(`.${domain}`));

/** The kinds of these groups with pods that no rule reads, as `<kind>.<group>`. */
const unreadKinds = [
  /^(PrometheusAgent|ThanosRuler)\.monitoring\./,
  /^(Configuration|(Container|ApiServer|Integration)Source|\w+Sink)\..*(knative|crossplane)/,
];

const fluxGroups = ["helm.toolkit.fluxcd.io", "kustomize.toolkit.fluxcd.io"];

export function unreadInObject({ kind, group, object }: KubernetesObject): string | undefined {
  if (fluxGroups.includes(group)) return "Flux applies its objects";
  const isOfTenant =
    kind === "Namespace" && valueAt(object, "metadata", "annotations", "hybrid.cluster/storage");
  if (isOfTenant) return "its tenant creates the objects";
  const hasUnreadPods = unreadKinds.some((pattern) => pattern.test(`${kind}.${group}`));
  if (hasUnreadPods || !isKnownGroup(group)) return "no rule knows what its controller creates";
  return undefined;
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

function unreadInMachineConfig(resource: ResourceValidationArgs): string | undefined {
  const path = patchedPath(
    resource,
    "cluster.inlineManifests",
    "cluster.extraManifests",
    "cluster.externalCloudProvider.manifests",
  );
  return path && `Talos applies its ${path}`;
}

/** The keys by which charts take further objects. */
const objectKeys = ["extraObjects", "extraDeploy", "extraManifests"];

function unreadInValues(values: unknown): string | undefined {
  if (!isRecord(values)) return undefined;
  const objectKey = Object.keys(values).find(
    (key) => objectKeys.includes(key) && isFilled(values[key]),
  );
  if (objectKey !== undefined) return `it has values.${objectKey}`;
  const subchart = subcharts.find((name) => valueAt(values, name, "enabled") === true);
  return subchart && `the catalogue does not describe its subchart ${subchart}`;
}

function unreadInRelease(release: Release, { props }: ResourceValidationArgs): string | undefined {
  if (release.chart === undefined) return "its chart is not in the catalogue";
  if (release.chart.isPartial) return "the catalogue describes only a part of its chart";
  if (props["postrender"]) return "a post-renderer changes its objects";
  if (props["reuseValues"]) return "reuseValues keeps its earlier values";
  return unreadInValues(release.value(""));
}

const typeWithCode = /^(command:|pulumi-nodejs:dynamic)/;

export function unreadInResource(resource: ResourceValidationArgs): string | undefined {
  const { type } = resource;
  if (type === resourceType.configurationApply) return unreadInMachineConfig(resource);
  if (typeWithCode.test(type)) return isOfHybrid(resource) ? undefined : "it runs code";
  const release = releaseOf(resource);
  const doubt = insideOf(resource)?.doubt;
  if (doubt !== undefined) return doubt;
  return release && unreadInRelease(release, resource);
}
