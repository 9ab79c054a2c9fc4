import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import {
  gatewayName,
  gatewayNamespace,
  wildcardSuffix,
} from "../../../config/model/network/gatewayListeners";
import { siteLabelKey } from "../../../config/names/siteLabel";
import { tenantBackupClass, tenantPriorityClass } from "../../../config/names/tenantLabel";
import { cel } from "../../../base/kubernetes/admissionPolicy";
import { add, mutation } from "./mutation";
import type { StorageClasses } from "./namespace";
import { annotationCel, matchesCel, tenantLabel } from "./requests";

/* What the API server fills in for a tenant. `guards.ts` checks the results. */

/** The owner's pods take the place of a tenant's on a full node, and are evicted after them. */
export const priorityClass = {
  apiVersion: "scheduling.k8s.io/v1",
  kind: "PriorityClass",
  metadata: { name: tenantPriorityClass },
  value: -10,
  preemptionPolicy: "Never",
} as const;

export const backupPriorityClass = kubernetesObject({
  ...priorityClass,
  metadata: { name: tenantBackupClass },
});

/** CEL for the parents of a route: the tenant's listeners that serve one of its host names. */
export const parentsCel = `${annotationCel("hostnames")}.split(',')
  .filter(own, object.spec.?hostnames.orValue([]).exists(name, ${matchesCel("own", "name")}))
  .map(own, own.startsWith('*.') ? own.substring(2) + '${wildcardSuffix}' : own)`;

const pointerOf = (fields: readonly string[]): string =>
  fields.map((field) => `/${field.replaceAll("/", "~1")}`).join("");

const lacks = (root: string, fields: readonly string[]): string =>
  `!${root}${fields.map((field) => (field.includes("/") ? `[?'${field}']` : `.?${field}`)).join("")}.hasValue()`;

/** The path of a field, and CEL for its default. A map precedes its fields. */
type Default = readonly [readonly string[], string];

const ofPod: readonly Default[] = [
  [["nodeSelector"], "{}"],
  [["nodeSelector", siteLabelKey], annotationCel("site")],
  [["securityContext"], "{}"],
  [["securityContext", "runAsNonRoot"], "true"],
  [["securityContext", "seccompProfile"], "{'type': 'RuntimeDefault'}"],
];

const ofContainer: readonly Default[] = [
  [["securityContext"], "{}"],
  [["securityContext", "allowPrivilegeEscalation"], "false"],
  [["securityContext", "capabilities"], "{}"],
  [["securityContext", "capabilities", "drop"], "['ALL']"],
];

/** The site, the priority, and what the Pod Security Standard `restricted` requires. */
const podPatches = [
  ...ofPod.map(
    ([fields, value]) =>
      `(${lacks("object.spec", fields)} ? [${add(`'/spec${pointerOf(fields)}'`, value)}] : [])`,
  ),
  ...["initContainers", "containers"].flatMap((list) =>
    ofContainer.map(
      ([
        fields,
        value,
      ]) => `object.spec.?${list}.orValue([]).transformList(i, c, ${lacks("c", fields)},
        ${add(`'/spec/${list}/' + string(i) + '${pointerOf(fields)}'`, value)})`,
    ),
  ),
  // The API server has already set the other two fields, and requires that all three agree.
  `(object.spec.?priorityClassName.orValue('') != '' ? [] : [
    ${add("'/spec/priorityClassName'", cel(priorityClass.metadata.name))},
    ${add("'/spec/priority'", cel(priorityClass.value))},
    ${add("'/spec/preemptionPolicy'", cel(priorityClass.preemptionPolicy))}])`,
].join(" + ");

/** The API server has already set the default class of the cluster, which can be that of the other site. */
const claimPatches = (
  storageClasses: StorageClasses,
): string => `object.spec.?storageClassName.orValue('${storageClasses.home}') in ${cel(Object.values(storageClasses))}
  ? [${add("'/spec/storageClassName'", annotationCel("storageClass"))}] : []`;

const routePatches = `[${add(
  "'/spec/parentRefs'",
  `${parentsCel}.map(section, {'name': '${gatewayName}', 'namespace': '${gatewayNamespace}', 'sectionName': section})`,
)}]`;

/** Many charts have no value for the labels of their pods. */
const labelPatches = (labels: readonly string[]): string =>
  `(has(object.metadata.labels) ? [] : [${add("'/metadata/labels'", "{}")}])
  + ${cel(labels)}.filter(key, !object.metadata.?labels[?key].hasValue())
    .map(key, ${add("'/metadata/labels/' + jsonpatch.escapeKey(key)", `namespaceObject.metadata.labels['${tenantLabel}']`)})`;

/** Gives a pod the name of its tenant for each required label that it lacks. */
export const defaultLabels = (labels: readonly string[]): readonly PlannedObject[] =>
  labels.length === 0 ? [] : mutation("labels", ["", "pods"], ["CREATE"], labelPatches(labels));

export const defaults = (storageClasses: StorageClasses): readonly PlannedObject[] => [
  kubernetesObject(priorityClass),
  ...mutation("pods", ["", "pods"], ["CREATE"], podPatches),
  ...mutation("claims", ["", "persistentvolumeclaims"], ["CREATE"], claimPatches(storageClasses)),
  ...mutation(
    "routes",
    ["gateway.networking.k8s.io", "httproutes"],
    ["CREATE", "UPDATE"],
    routePatches,
  ),
];
