import type { ResourceValidationArgs } from "@pulumi/policy";
import type { ChartContainer } from "../../catalog";
import { eachObject, type KubernetesObject } from "./kubernetesObjects";
import { showingOnce } from "../engine/oncePerResource";
import { firstOf, isOn, type Release, releaseOf } from "./releases";
import { isOfHybrid } from "./ancestry";
import { dataClaims, replicasIn } from "./operatorClaims";
import { operatorPods } from "./operatorPods";
import { type AppliedPatch, patchesOn } from "./patches/changes";
import { merged } from "./patches/merged";
import { checkEach, collectUnknowns, known } from "../engine/unknown";
import { elementReaders, isRecord, lazyRecord, valueAt } from "../../base/values";
import { type VisibleWorkload, visibleWorkloads } from "./visibleWorkloads";
import type { ClaimSpec, Workload } from "./workloadTypes";

export type { ClaimSpec, Workload };

/** The spec of a claim or of its template. Kubernetes prefers the deprecated annotation for the class. */
export function specOfClaim(claim: unknown): unknown {
  const [spec, key] = [valueAt(claim, "spec"), "volume.beta.kubernetes.io/storage-class"];
  const storageClassName = known(() => valueAt(claim, "metadata", "annotations", key))?.value;
  if (storageClassName === undefined || !isRecord(spec)) return spec;
  return { ...spec, storageClassName };
}

/** Path of the pod template by kind. */
const templatePaths: Readonly<Record<string, readonly string[]>> = {
  Deployment: ["spec", "template"],
  StatefulSet: ["spec", "template"],
  DaemonSet: ["spec", "template"],
  ReplicaSet: ["spec", "template"],
  ReplicationController: ["spec", "template"],
  Job: ["spec", "template"],
  CronJob: ["spec", "jobTemplate", "spec", "template"],
  Pod: [],
};

function claimTemplates(
  spec: unknown,
  podSpec: unknown,
  count: () => number,
): readonly ClaimSpec[] {
  const claims: ClaimSpec[] = [];
  collectUnknowns([
    ...elementReaders(valueAt(spec, "volumeClaimTemplates")).map((read) => () => {
      const template = read();
      const name = String(valueAt(template, "metadata", "name"));
      claims.push({ name, spec: specOfClaim(template), count: count() });
    }),
    ...elementReaders(valueAt(podSpec, "volumes")).map((read) => () => {
      const volume = read();
      const claim = valueAt(volume, "ephemeral", "volumeClaimTemplate");
      if (claim === undefined) return;
      const name = String(valueAt(volume, "name"));
      claims.push({ name, spec: specOfClaim(claim), count: count(), isEphemeral: true });
    }),
  ]);
  return claims;
}

/** The pods of an object with a pod template. */
export function manifestWorkloads(manifest: KubernetesObject): Workload[] {
  const { kind } = manifest;
  const isKnative = kind === "Service" && manifest.group === "serving.knative.dev";
  const path = templatePaths[isKnative ? "Deployment" : kind];
  if (path === undefined || !(isKnative || Object.hasOwn(templatePaths, kind))) return [];
  const { name, subject, object } = manifest;
  const namespace = (): string => manifest.namespace;
  const template = valueAt(object, ...path);
  const spec = valueAt(object, "spec");
  // A `…Patch` resource that sets metadata only.
  if (spec === undefined) return [];
  const podSpec = valueAt(template, "spec");
  const replicas = (): number => replicasIn(valueAt(spec, "replicas"));
  return [
    {
      subject,
      kind,
      name,
      namespace,
      spec,
      podSpec,
      replicas,
      // The target of a patch can have the selector.
      isPlaceable: !manifest.isPatch || valueAt(podSpec, "nodeSelector") !== undefined,
      podMetadata: valueAt(template, "metadata"),
      keyOf: (field) =>
        field.startsWith("strategy") ? `spec.${field}` : [...path, "spec", field].join("."),
      claims: () => claimTemplates(spec, podSpec, replicas),
    },
  ];
}

function chartContainer(release: Release, container: ChartContainer): unknown {
  const { name, resources, isLimitedByDefault, isPrivileged } = container;
  return lazyRecord({
    name: () => name,
    resourcesKey: () => (resources === undefined ? undefined : `values.${resources}`),
    resources: () => {
      const value = resources === undefined ? undefined : release.value(resources);
      const limit = valueAt(value, "limits", "memory");
      const usesChartDefault = limit === undefined && isLimitedByDefault === true;
      return usesChartDefault ? { limits: { memory: "the chart's default" } } : value;
    },
    securityContext: () => (isPrivileged === true ? { privileged: true } : undefined),
  });
}

const extraContainers = (release: Release, path: string | undefined): readonly unknown[] =>
  elementReaders(path && release.value(path)).map((read) =>
    lazyRecord({
      name: () => valueAt(read(), "name"),
      resources: () => valueAt(read(), "resources"),
    }),
  );

function chartReplicas(release: Release, { replicas }: VisibleWorkload): number {
  if (replicas === undefined) return 1;
  if (replicas.enabledBy !== undefined && !isOn(release, replicas.enabledBy)) return 1;
  const value = release.value(replicas.path);
  return typeof value === "number" ? value : replicas.default;
}

function chartPodSpec(release: Release, workload: VisibleWorkload): unknown {
  const { placementPaths, containers, hostNetwork } = workload;
  const placed = (key: string) => () => firstOf(release, placementPaths, key);
  const read = (container: ChartContainer): unknown => chartContainer(release, container);
  return lazyRecord({
    nodeSelector: placed("nodeSelector"),
    affinity: placed("affinity"),
    schedulerName: placed("schedulerName"),
    tolerations: placed("tolerations"),
    topologySpreadConstraints: placed("topologySpreadConstraints"),
    containers: () => [
      ...containers.filter(({ isInit }) => !isInit).map(read),
      ...extraContainers(release, workload.extraContainers),
    ],
    initContainers: () => containers.filter(({ isInit }) => isInit).map(read),
    hostNetwork: () =>
      typeof hostNetwork === "string" ? release.value(hostNetwork) : hostNetwork === true,
    hostPID: () => workload.podSpec?.["hostPID"] === true,
  });
}

/** By convention, "" in the values of a chart selects the default class, and "-" none. */
function storageClassNameOf(value: unknown): unknown {
  if (value === "") return undefined;
  if (value === "-") return "";
  return value;
}

function chartClaims(release: Release, workload: VisibleWorkload): readonly ClaimSpec[] {
  const { claim, replicas, placementPaths } = workload;
  if (claim === undefined) return [];
  if (claim.enabled && !isOn(release, claim.enabled)) return [];
  const existingClaimPath = claim.storageClass.replace(/[^.]+$/, "existingClaim");
  if (release.value(existingClaimPath)) return [];

  const spec = lazyRecord({
    storageClassName: () => storageClassNameOf(release.value(claim.storageClass)),
    accessModes: () => ["ReadWriteOnce"],
    resources: () => ({ requests: { storage: release.value(claim.size) ?? claim.defaultSize } }),
  });
  const count = replicas
    ? chartReplicas(release, workload)
    : replicasIn(firstOf(release, placementPaths, "replicas"));
  const classKey = `values.${claim.storageClass}`;
  return [{ name: "data", spec, count, classKey }];
}

function ofChart(release: Release, workload: VisibleWorkload): Workload[] {
  const { kind, name, placementPaths, enabledBy = [], disabledBy } = workload;
  if (!enabledBy.every((toggle) => isOn(release, toggle))) return [];
  if (disabledBy !== undefined && release.value(disabledBy) === true) return [];
  return [
    {
      kind,
      name,
      namespace: release.namespace,
      chart: release.chartName,
      podSpec: chartPodSpec(release, workload),
      subject: `${release.subject} ${kind} '${name}'`,
      placement: workload.placement,
      isPlaceable: placementPaths.length > 0,
      keyOf: (field) => {
        if (field === "strategy.type") return `values.${workload.strategy ?? "strategy"}.type`;
        const [at = ""] = placementPaths;
        return ["values", at, field].filter(Boolean).join(".");
      },
      podMetadata: undefined,
      usualLabels: {
        ...(!workload.hasOnlyOwnLabels && {
          "app.kubernetes.io/name": release.chartName,
          "app.kubernetes.io/instance": release.name,
        }),
        ...workload.labels,
      },
      spec: lazyRecord({
        strategy: () =>
          workload.strategy === undefined ? undefined : release.value(workload.strategy),
      }),
      replicas: () => chartReplicas(release, workload),
      claims: () => chartClaims(release, workload),
    },
  ];
}

const containerOf = (name: string, source: unknown): unknown =>
  lazyRecord({
    name: () => name,
    image: () => valueAt(source, "image"),
    resources: () => valueAt(source, "resources"),
    securityContext: () => valueAt(source, "securityContext"),
  });

/** Affinity of the pods. The operator adds the anti-affinity unless the object has its own. */
function mariaDbAffinity(spec: unknown, name: string): unknown {
  const affinity = valueAt(spec, "affinity");
  if (valueAt(affinity, "antiAffinityEnabled") !== true) return affinity;
  const labelSelector = { matchLabels: { "app.kubernetes.io/instance": name } };
  return lazyRecord({
    nodeAffinity: () => valueAt(affinity, "nodeAffinity"),
    podAntiAffinity: () =>
      valueAt(affinity, "podAntiAffinity") ?? {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey: "kubernetes.io/hostname", labelSelector },
        ],
      },
  });
}

/** Pods that mariadb-operator creates for a `MariaDB`, with its init and recovery jobs. */
function ofMariaDb(manifest: KubernetesObject): Workload[] {
  const { name, subject, object } = manifest;
  const namespace = (): string => manifest.namespace;
  const spec = valueAt(object, "spec");
  const galera = valueAt(spec, "galera");
  const isGalera = valueAt(galera, "enabled") === true;
  const replicas = (): number => replicasIn(valueAt(spec, "replicas"));
  const placement = {
    nodeSelector: () => valueAt(spec, "nodeSelector"),
    affinity: () => mariaDbAffinity(spec, name),
    tolerations: () => valueAt(spec, "tolerations"),
    topologySpreadConstraints: () => valueAt(spec, "topologySpreadConstraints"),
  };
  const keyOf = (field: string): string => `spec.${field}`;
  const common = { kind: "MariaDB", name, namespace, podMetadata: undefined, spec, keyOf };
  const members: Workload = {
    ...common,
    subject,
    replicas,
    podMetadata: lazyRecord({
      labels: () => ({
        ...(valueAt(spec, "inheritMetadata", "labels") as object),
        ...(valueAt(spec, "podMetadata", "labels") as object),
        "app.kubernetes.io/name": "mariadb",
        "app.kubernetes.io/instance": name,
      }),
    }),
    claims: () => dataClaims(manifest),
    isPlaceable: true,
    ...(isGalera && { placement: "members" as const }),
    podSpec: lazyRecord({
      ...placement,
      containers: () => [
        containerOf("mariadb", spec),
        ...(isGalera ? [containerOf("agent", valueAt(galera, "agent"))] : []),
      ],
      initContainers: () =>
        isGalera ? [containerOf("init", valueAt(galera, "initContainer"))] : [],
    }),
  };
  const job = (part: string, at: unknown): Workload => ({
    ...common,
    subject: `${subject} ${part}`,
    kind: "Job",
    isPlaceable: false,
    replicas: () => 1,
    claims: () => [],
    podSpec: lazyRecord({
      containers: () => [
        lazyRecord({ name: () => "mariadb", resources: () => valueAt(at, "resources") }),
      ],
    }),
  });
  if (!isGalera) return [members];
  return [
    members,
    job("init job", valueAt(galera, "initJob")),
    job("recovery job", valueAt(galera, "recovery", "job")),
  ];
}

/** Kinds for which mariadb-operator runs a job. */
export const mariaDbJobs: readonly string[] = ["Backup", "PhysicalBackup", "Restore", "SqlJob"];

function ofMariaDbJob(manifest: KubernetesObject): Workload[] {
  const { kind, name, subject, object } = manifest;
  const namespace = (): string => manifest.namespace;
  const spec = valueAt(object, "spec");
  const containers = (): unknown => [
    lazyRecord({ name: () => "mariadb", resources: () => valueAt(spec, "resources") }),
  ];
  return [
    {
      kind,
      name,
      namespace,
      subject,
      spec,
      podMetadata: undefined,
      isPlaceable: false,
      replicas: () => 1,
      claims: () => [],
      keyOf: (field) => `spec.${field}`,
      podSpec: lazyRecord({ containers }),
    },
  ];
}

function ofObject(object: KubernetesObject): Workload[] {
  if (object.group === "k8s.mariadb.com") {
    if (object.kind === "MariaDB") return ofMariaDb(object);
    return mariaDbJobs.includes(object.kind) ? ofMariaDbJob(object) : [];
  }
  return manifestWorkloads(object);
}

/** The workload of a chart of the catalogue, after a patch of its object. */
function withPatch(workload: Workload, { object }: AppliedPatch): Workload {
  const spec = valueAt(object, "spec");
  if (spec === undefined) return workload;
  const patch = valueAt(object, ...(templatePaths[workload.kind] ?? []), "spec");
  const replicas = (): number => replicasIn(valueAt(spec, "replicas") ?? workload.replicas());
  const claims = (): readonly ClaimSpec[] =>
    workload.kind === "StatefulSet"
      ? workload.claims().map((claim) => ({ ...claim, count: replicas() }))
      : workload.claims();
  return {
    ...workload,
    spec: merged(workload.spec, spec),
    podSpec: merged(workload.podSpec, patch, "template.spec"),
    replicas,
    claims: () => [...claims(), ...claimTemplates(undefined, patch, replicas)],
  };
}

/** A fix names the patch that sets a field of the pods. */
function withPatchedKeys(workload: Workload, patches: readonly AppliedPatch[]): Workload {
  const path = templatePaths[workload.kind];
  if (patches.length === 0 || path === undefined) return workload;
  const setterOf = (...fields: readonly string[]): string | undefined =>
    patches.findLast(({ object }) => {
      const keys = Object.keys(valueAt(object, ...path, "spec") ?? {});
      return fields.some((field) => keys.includes(field));
    })?.shown;
  const placedBy = setterOf("nodeName", "nodeSelector", "affinity");
  return {
    ...workload,
    placedBy,
    isPlaceable: workload.isPlaceable || placedBy !== undefined,
    keyOf: (field) => {
      const setter = setterOf(field);
      return setter ? `${[...path, "spec", field].join(".")} of ${setter}` : workload.keyOf(field);
    },
  };
}

function visitWorkloads(
  resource: ResourceValidationArgs,
  visit: (workload: Workload) => void,
): void {
  const release = releaseOf(resource);
  if (release !== undefined) {
    checkEach<VisibleWorkload>(release.chart?.workloads ?? visibleWorkloads(release), (entry) => {
      checkEach(ofChart(release, entry), (workload) => {
        const patches = patchesOn(resource, workload.subject);
        visit(withPatchedKeys(patches.reduce(withPatch, workload), patches));
      });
    });
    return;
  }
  eachObject(resource, (object) => {
    const workloads = [...ofObject(object), ...operatorPods(object, () => isOfHybrid(resource))];
    checkEach(workloads, (workload) => {
      visit(withPatchedKeys(workload, patchesOn(resource, workload.subject)));
    });
  });
}

/** Calls `visit` for every workload of a resource. An unknown value skips only its own workload. */
export const eachWorkload = showingOnce(visitWorkloads);

/** A container of a pod. */
interface Container {
  readonly name: string;
  readonly isInit: boolean;
  readonly container: unknown;
}

/** Whether a condition holds for any container of a pod. */
export function someContainer(
  podSpec: unknown,
  isOfKind: (container: unknown) => boolean,
): boolean {
  const found: Container[] = [];
  eachContainer(podSpec, (entry) => {
    if (isOfKind(entry.container)) found.push(entry);
  });
  return found.length > 0;
}

/** Calls `visit` for every container of a pod, init containers first. */
export function eachContainer(podSpec: unknown, visit: (container: Container) => void): void {
  checkEach(["initContainers", "containers"], (key) => {
    checkEach(elementReaders(valueAt(podSpec, key)), (read) => {
      const container = read();
      if (!isRecord(container)) return;
      const name = String(valueAt(container, "name"));
      visit({ name, isInit: key === "initContainers", container });
    });
  });
}
