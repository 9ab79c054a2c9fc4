import { containersOf, containerStatuses } from "../../../components/shared/kubernetes/imagePulls";
import type {
  Container,
  ContainerStatus,
  Pod,
  PodTemplate,
  Volume,
} from "../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { annotationOf } from "../../stack/cluster/objects";

/* Which Secrets and ConfigMaps Reloader watches for a workload, and which containers read them. */

export interface Source {
  readonly kind: "Secret" | "ConfigMap";
  readonly name: string;
}

/** A Deployment, a StatefulSet or a DaemonSet. */
type Reloadable = KubernetesObject & { readonly spec?: { readonly template?: PodTemplate } };

const kinds = ["Secret", "ConfigMap"] as const;

const projectionsOf = (volume: Volume) => volume.projected?.sources ?? [];

/** Each place at which a container can name a Secret. @param volumes those that it mounts */
const secretReferences = (
  { env, envFrom }: Container,
  volumes: readonly Volume[],
): readonly (string | undefined)[] => [
  ...(env ?? []).map(({ valueFrom }) => valueFrom?.secretKeyRef?.name),
  ...(envFrom ?? []).map(({ secretRef }) => secretRef?.name),
  ...volumes.flatMap((volume) => [
    volume.secret?.secretName,
    ...projectionsOf(volume).map(({ secret }) => secret?.name),
  ]),
];

/** The same for a ConfigMap. */
const configMapReferences = (
  { env, envFrom }: Container,
  volumes: readonly Volume[],
): readonly (string | undefined)[] => [
  ...(env ?? []).map(({ valueFrom }) => valueFrom?.configMapKeyRef?.name),
  ...(envFrom ?? []).map(({ configMapRef }) => configMapRef?.name),
  ...volumes.flatMap((volume) => [
    volume.configMap?.name,
    ...projectionsOf(volume).map(({ configMap }) => configMap?.name),
  ]),
];

function namesReadBy(
  pod: Pod | PodTemplate | undefined,
  container: Container,
  kind: Source["kind"],
): readonly string[] {
  const mounted = container.volumeMounts?.map(({ name }) => name) ?? [];
  const volumes = pod?.spec?.volumes?.filter(({ name }) => mounted.includes(name)) ?? [];
  const references = kind === "Secret" ? secretReferences : configMapReferences;
  return references(container, volumes).flatMap((name) => name ?? []);
}

function reloadedNames(workload: Reloadable, kind: Source["kind"]): readonly string[] {
  const template = workload.spec?.template;
  const ofKind = `${kind.toLowerCase()}.reloader.stakater.com`;
  const [listKey, ...autoKeys] = [
    `${ofKind}/reload`,
    `${ofKind}/auto`,
    "reloader.stakater.com/auto",
  ] as const;
  const hasOwn = [listKey, ...autoKeys].some(
    (key) => key in (workload.metadata?.annotations ?? {}),
  );
  const annotated = hasOwn ? workload : template;
  const namesIn = (list: string): string[] => list.split(",").map((name) => name.trim());
  const isAuto = autoKeys.some((key) => annotationOf(annotated, key) === "true");
  const read = isAuto
    ? containersOf(template?.spec).flatMap((container) => namesReadBy(template, container, kind))
    : [];
  const excluded = namesIn(
    annotationOf(workload, `${kind.toLowerCase()}s.exclude.reloader.stakater.com/reload`),
  );
  return [...new Set([...namesIn(annotationOf(annotated, listKey)), ...read])].filter(
    (name) => name !== "" && !excluded.includes(name),
  );
}

/** The objects that the annotations of a workload name, or select with `auto`. */
export const reloadedSources = (workload: Reloadable): readonly Source[] =>
  kinds.flatMap((kind) => reloadedNames(workload, kind).map((name) => ({ kind, name })));

/** The statuses of the containers that read an object. */
export function readersOf(pod: Pod, { kind, name }: Source): readonly ContainerStatus[] {
  const readers = containersOf(pod.spec)
    .filter((container) => namesReadBy(pod, container, kind).includes(name))
    .map((container) => container.name);
  return containerStatuses(pod).filter((status) => readers.includes(status.name));
}
