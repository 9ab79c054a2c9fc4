import { isDeepStrictEqual } from "node:util";
import {
  isList,
  isObject,
  type Json,
  type JsonObject,
  objectAt,
  objectsAt,
  templateText,
  textAt,
  valueAt,
} from "../../../../base/json";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { modelledLabel } from "../../../../lab/kubernetes/models/render";

/* Compares the objects of a chart's model with those that Helm renders. */

type Facts = Readonly<Record<string, Json | undefined>>;

/** Templates write empty values that the API server drops. */
export function withoutEmpty(value: Json | undefined): Json | undefined {
  if (isList(value))
    return value.length > 0 ? value.map((one) => withoutEmpty(one) ?? one) : undefined;
  if (!isObject(value)) return value === "" ? undefined : (value ?? undefined);
  const entries = Object.entries(value).flatMap(([key, one]) => {
    const kept = withoutEmpty(one);
    return kept === undefined ? [] : [[key, kept] as const];
  });
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}

const shown = (value: Json | undefined): string =>
  value === undefined ? "none" : JSON.stringify(value);

/** A line if the project and the chart disagree. */
export function difference(
  subject: string,
  ours: Json | undefined,
  real: Json | undefined,
): string[] {
  const [expected, got] = [withoutEmpty(ours), withoutEmpty(real)];
  return isDeepStrictEqual(expected, got)
    ? []
    : [`${subject}: expected ${shown(expected)}, got ${shown(got)}`];
}

/** The differences in the keys that `ours` has. The chart can have more. */
function missingIn(subject: string, ours: Json, real: Json | undefined): readonly string[] {
  if (!isObject(ours) || !isObject(real)) return difference(subject, ours, real);
  return Object.entries(ours).flatMap(([key, one]) =>
    missingIn(`${subject}.${key}`, one, real[key]),
  );
}

const podOf = (workload: ApiObject): JsonObject =>
  objectAt(valueAt(workload, "spec", "jobTemplate") ?? workload, "spec", "template");

export const isWorkload = (object: ApiObject): boolean => "spec" in podOf(object);

export const containersOf = (workload: ApiObject): readonly JsonObject[] =>
  ["initContainers", "containers"].flatMap((list) => objectsAt(podOf(workload), "spec", list));

export const idOf = ({ kind, metadata }: ApiObject): string => `${kind} ${metadata.name}`;

const podFields = [
  "nodeSelector",
  "affinity",
  "tolerations",
  "topologySpreadConstraints",
  "priorityClassName",
  "runtimeClassName",
];

function containerFacts(container: JsonObject): Facts {
  const ports = objectsAt(container, "ports").map((port) => Number(port["containerPort"]));
  return {
    resources: container["resources"],
    ports: [...new Set(ports)].toSorted((a, b) => a - b),
    privileged: valueAt(container, "securityContext", "privileged") === true,
  };
}

function workloadFacts(workload: ApiObject, all: readonly ApiObject[]): Facts {
  const [spec, pod] = [objectAt(workload, "spec"), objectAt(podOf(workload), "spec")];
  const labels = objectAt(podOf(workload), "metadata", "labels");
  const names = (list: string): Json =>
    objectsAt(pod, list)
      .map((one) => textAt(one, "name"))
      .toSorted();
  const budget = all.find(
    (one) =>
      one.kind === "PodDisruptionBudget" &&
      missingIn("", objectAt(one, "spec", "selector", "matchLabels"), labels).length === 0,
  );
  const limitOf = (key: string): Json => valueAt(budget, "spec", key) ?? null;
  const strategy = objectAt(spec["strategy"] ?? spec["updateStrategy"]);
  return {
    replicas: spec["replicas"] ?? 1,
    strategy: { ...strategy, type: strategy["type"] ?? "RollingUpdate" },
    disruptionBudget: {
      minAvailable: limitOf("minAvailable"),
      maxUnavailable: limitOf("maxUnavailable"),
    },
    claims: objectsAt(spec, "volumeClaimTemplates").map((claim) => ({
      storageClassName: textAt(claim, "spec", "storageClassName"),
      storage: textAt(claim, "spec", "resources", "requests", "storage"),
    })),
    ...Object.fromEntries(podFields.map((field) => [field, pod[field]])),
    hostNetwork: pod["hostNetwork"] === true,
    hostPID: pod["hostPID"] === true,
    initContainers: names("initContainers"),
    containers: names("containers"),
  };
}

const compareFacts = (subject: string, ours: Facts, real: Facts): readonly string[] =>
  Object.keys(ours).flatMap((key) => difference(`${subject}: ${key}`, ours[key], real[key]));

function compareWorkload(model: Rendered, real: Rendered): readonly string[] {
  const id = idOf(model.object);
  const labels = Object.entries(objectAt(podOf(model.object), "metadata", "labels"));
  const realLabels = objectAt(podOf(real.object), "metadata", "labels");
  const realPod = JSON.stringify(podOf(real.object));
  const secrets = containersOf(model.object)
    .flatMap((container) => objectsAt(container, "env"))
    .map((variable) => textAt(variable, "valueFrom", "secretKeyRef", "name"));
  return [
    ...compareFacts(
      id,
      workloadFacts(model.object, model.all),
      workloadFacts(real.object, real.all),
    ),
    ...labels
      .filter(([key]) => !(key in modelledLabel))
      .flatMap(([key, value]) => difference(`${id}: label ${key}`, value, realLabels[key])),
    ...secrets
      .filter((name) => name !== "" && !realPod.includes(JSON.stringify(name)))
      .map((name) => `${id}: does not use the Secret ${name}`),
    ...containersOf(model.object).flatMap((ours) => {
      const name = textAt(ours, "name");
      const found = containersOf(real.object).find((one) => one["name"] === name);
      return found
        ? compareFacts(`${id}: ${name}`, containerFacts(ours), containerFacts(found))
        : [];
    }),
  ];
}

interface Rendered {
  readonly object: ApiObject;
  /** All objects of its release. */
  readonly all: readonly ApiObject[];
}

export const isDefinition = ({ kind }: ApiObject): boolean => kind === "CustomResourceDefinition";

/** The lab's definitions have no schema, and only the versions that the program uses. */
export function compareDefinition(
  model: ApiObject,
  real: ApiObject | undefined,
): readonly string[] {
  const id = idOf(model);
  if (real === undefined) return [`${id}: in the lab, but not in the chart`];
  const served = (definition: ApiObject): readonly string[] =>
    objectsAt(definition, "spec", "versions")
      .filter((version) => version["served"] === true)
      .map((version) => textAt(version, "name"));
  const facts = (definition: ApiObject): Facts => ({
    scope: valueAt(definition, "spec", "scope"),
    kind: valueAt(definition, "spec", "names", "kind"),
  });
  return [
    ...compareFacts(id, facts(model), facts(real)),
    ...missingIn(
      `${id}: annotations`,
      objectAt(model.metadata, "annotations"),
      objectAt(real.metadata, "annotations"),
    ),
    ...served(model)
      .filter((version) => !served(real).includes(version))
      .map((version) => `${id}: versions: expected ${version}, got ${served(real).join(", ")}`),
  ];
}

/** What a role or a binding grants. The model can have less than the chart, but not more. */
function grantsOf(object: ApiObject): readonly string[] {
  const texts = (rule: JsonObject, key: string): readonly string[] =>
    [rule[key] ?? []].flat().map(templateText);
  return [
    ...objectsAt(object, "rules").flatMap((rule) =>
      texts(rule, "verbs").flatMap((verb) =>
        texts(rule, "apiGroups").flatMap((group) =>
          texts(rule, "resources").map((resource) => `'${verb}' on ${group}/${resource}`),
        ),
      ),
    ),
    ...objectsAt(object, "subjects").map(
      (one) =>
        `${textAt(one, "namespace")}/${textAt(one, "name")} as ${textAt(object, "roleRef", "name")}`,
    ),
  ];
}

/** The model must have all objects of these kinds: other pods depend on them. */
const completeKinds = new Set(["StorageClass", "CSIDriver"]);

/** Compares all objects but the definitions. */
export function compareObjects(
  modelled: readonly ApiObject[],
  rendered: readonly ApiObject[],
): readonly string[] {
  const ids = new Set(modelled.map(idOf));
  const unknown = rendered
    .filter((one) => (isWorkload(one) || completeKinds.has(one.kind)) && !ids.has(idOf(one)))
    .map((one) => `${idOf(one)}: in the chart, but not in its entry`);
  const others = modelled
    // A budget is compared with its workload.
    .filter((one) => !isDefinition(one) && one.kind !== "PodDisruptionBudget")
    .flatMap((object) => {
      const id = idOf(object);
      const real = rendered.find((one) => idOf(one) === id);
      if (real === undefined) return [`${id}: in the entry, but not in the chart`];
      if (isWorkload(object)) {
        return compareWorkload({ object, all: modelled }, { object: real, all: rendered });
      }
      if (object.apiVersion.startsWith("rbac.")) {
        return grantsOf(object)
          .filter((grant) => !grantsOf(real).includes(grant))
          .map((grant) => `${id}: the lab has ${grant}, but the chart does not`);
      }
      // The model states the rules in expressions of its own.
      if (object.kind === "ValidatingAdmissionPolicy") return [];
      const annotations = objectAt(object.metadata, "annotations");
      return missingIn(id, { ...object, metadata: { annotations } }, real);
    });
  return [...unknown, ...others];
}
