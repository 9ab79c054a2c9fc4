import { type Json, objectAt, objectsAt, textAt, valueAt } from "../../../config/base/json";

/* Which Secrets and ConfigMaps Reloader watches for a workload, and which containers read them. */

export interface Source {
  readonly kind: "Secret" | "ConfigMap";
  readonly name: string;
}

const kinds = ["Secret", "ConfigMap"] as const;

/** The keys by which a pod refers to each kind. */
const referenceKeys = {
  Secret: { variable: "secretKeyRef", variables: "secretRef", volume: "secret" },
  ConfigMap: { variable: "configMapKeyRef", variables: "configMapRef", volume: "configMap" },
} as const;

const containersIn = (pod: Json | undefined): readonly Json[] =>
  ["initContainers", "containers"].flatMap((key) => objectsAt(pod, "spec", key));

function namesReadBy(pod: Json | undefined, container: Json, kind: Source["kind"]): string[] {
  const keys = referenceKeys[kind];
  const mounted = objectsAt(container, "volumeMounts").map((mount) => textAt(mount, "name"));
  const volumes = objectsAt(pod, "spec", "volumes")
    .filter((volume) => mounted.includes(textAt(volume, "name")))
    .flatMap((volume) => [volume, ...objectsAt(volume, "projected", "sources")]);
  return [
    ...objectsAt(container, "env").map((entry) => valueAt(entry, "valueFrom", keys.variable)),
    ...objectsAt(container, "envFrom").map((entry) => valueAt(entry, keys.variables)),
    ...volumes.map((volume) => valueAt(volume, keys.volume)),
  ].map((reference) => textAt(reference, "name") || textAt(reference, "secretName"));
}

function reloadedNames(workload: Json, kind: Source["kind"]): readonly string[] {
  const template = valueAt(workload, "spec", "template");
  const ofKind = `${kind.toLowerCase()}.reloader.stakater.com`;
  const [listKey, ...autoKeys] = [
    `${ofKind}/reload`,
    `${ofKind}/auto`,
    "reloader.stakater.com/auto",
  ] as const;
  const own = objectAt(workload, "metadata", "annotations");
  const hasOwn = [listKey, ...autoKeys].some((key) => key in own);
  const annotations = hasOwn ? own : objectAt(template, "metadata", "annotations");
  const namesIn = (list: string): string[] => list.split(",").map((name) => name.trim());
  const isAuto = autoKeys.some((key) => textAt(annotations, key) === "true");
  const read = isAuto
    ? containersIn(template).flatMap((container) => namesReadBy(template, container, kind))
    : [];
  const excluded = namesIn(
    textAt(own, `${kind.toLowerCase()}s.exclude.reloader.stakater.com/reload`),
  );
  return [...new Set([...namesIn(textAt(annotations, listKey)), ...read])].filter(
    (name) => name !== "" && !excluded.includes(name),
  );
}

/** The objects that the annotations of a workload name, or select with `auto`. */
export const reloadedSources = (workload: Json): readonly Source[] =>
  kinds.flatMap((kind) => reloadedNames(workload, kind).map((name) => ({ kind, name })));

/** The statuses of the containers that read an object. */
export function readersOf(pod: Json, { kind, name }: Source): readonly Json[] {
  const readers = containersIn(pod)
    .filter((container) => namesReadBy(pod, container, kind).includes(name))
    .map((container) => textAt(container, "name"));
  return ["initContainerStatuses", "containerStatuses"]
    .flatMap((key) => objectsAt(pod, "status", key))
    .filter((status) => readers.includes(textAt(status, "name")));
}
