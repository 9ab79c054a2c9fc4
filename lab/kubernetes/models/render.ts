import type { ChartContainer, ChartWorkload } from "../../../catalog";
import {
  type Json,
  type JsonObject,
  isObject,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../base/json";
import { mergeValues } from "../../../base/values";
import type { ApiObject } from "../apiObject";
import type { ChartModel, ReleaseContext } from "./model";

/** Label of objects that come from a chart's model. */
export const modelledLabel = { "lab.hybrid.cluster/modelled": "true" } as const;

const read = (values: JsonObject, path: string): Json | undefined =>
  path === "" ? values : valueAt(values, ...path.split("."));

/** The value of a key in the first record that has it. */
const firstOf = (values: JsonObject, paths: readonly string[], key: string): Json | undefined =>
  paths.map((path) => valueAt(read(values, path), key)).find((value) => value !== undefined);

/** Charts omit empty values. */
function present(entries: Readonly<Record<string, Json | undefined>>): JsonObject {
  const kept = Object.entries(entries).filter(
    ([, value]) =>
      value !== undefined &&
      value !== "" &&
      value !== null &&
      (typeof value !== "object" || Object.keys(value).length > 0),
  );
  return Object.fromEntries(kept) as JsonObject;
}

interface Release {
  readonly name: string;
  readonly namespace: string;
  readonly values: JsonObject;
}

function contextOf({ entry }: ChartModel, { name, namespace, values }: Release): ReleaseContext {
  const all = mergeValues(entry.defaults ?? {}, values) as JsonObject;
  const override = valueAt(all, "fullnameOverride");
  const fullname = name.includes(entry.name) ? name : `${name}-${entry.name}`;
  return {
    release: name,
    fullname: typeof override === "string" && override !== "" ? override : fullname,
    namespace,
    values: all,
  };
}

const isOn = (
  values: JsonObject,
  { path, default: standard }: { readonly path: string; readonly default: boolean },
): boolean => {
  const value = read(values, path);
  return typeof value === "boolean" ? value : standard;
};

function isCreated({ enabledBy = [], disabledBy }: ChartWorkload, values: JsonObject): boolean {
  if (disabledBy !== undefined && read(values, disabledBy) === true) return false;
  return enabledBy.every((toggle) => isOn(values, toggle));
}

function replicasOf({ replicas }: ChartWorkload, values: JsonObject): Json | undefined {
  if (replicas === undefined) return undefined;
  if (replicas.enabledBy !== undefined && !isOn(values, replicas.enabledBy)) return 1;
  return read(values, replicas.path) ?? replicas.default;
}

const restricted = {
  runAsNonRoot: true,
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  seccompProfile: { type: "RuntimeDefault" },
};

const container = (
  { name, resources, isPrivileged, ports = [], optionalPorts = [] }: ChartContainer,
  values: JsonObject,
  isRestricted: boolean,
): JsonObject =>
  present({
    name,
    image: `lab.hybrid.cluster/${name}:${textAt(values, "global", "image", "tag") || "modelled"}`,
    resources: resources === undefined ? undefined : read(values, resources),
    securityContext: isRestricted ? restricted : isPrivileged && { privileged: true },
    ports: [
      ...ports,
      ...optionalPorts.filter((toggle) => isOn(values, toggle)).map(({ port }) => port),
    ].map((containerPort) => ({ containerPort })),
  });

const placementKeys = [
  "affinity",
  "tolerations",
  "topologySpreadConstraints",
  "priorityClassName",
  "runtimeClassName",
];

function podSpec(
  workload: ChartWorkload,
  { values }: ReleaseContext,
  isRestricted: boolean,
): JsonObject {
  const { kind, placementPaths, containers, hostNetwork, secret } = workload;
  const addedTolerations = workload.addedTolerations as readonly JsonObject[] | undefined;
  const isOnHost = typeof hostNetwork === "string" ? read(values, hostNetwork) : hostNetwork;
  const selectors = placementPaths.map((at) => objectAt(read(values, at), "nodeSelector"));
  const lasting = containers.filter(({ isTransient }) => kind === "Job" || isTransient !== true);
  const [initContainers, running] = [true, false].map((isInit) =>
    lasting
      .filter((entry) => (entry.isInit === true) === isInit)
      .map((entry) => container(entry, values, isRestricted)),
  );
  const secretName = secret && read(values, secret.name);
  const secretKey = secret && read(values, secret.key);
  const variable = {
    name: "SECRET",
    valueFrom: { secretKeyRef: { name: secretName ?? null, key: secretKey ?? null } },
  };
  const spec = present({
    nodeSelector: Object.assign({}, ...selectors.toReversed()) as JsonObject,
    ...Object.fromEntries(placementKeys.map((key) => [key, firstOf(values, placementPaths, key)])),
    ...(addedTolerations && {
      tolerations: [firstOf(values, placementPaths, "tolerations") ?? [], addedTolerations].flat(),
    }),
    hostNetwork: isOnHost === true ? true : undefined,
    restartPolicy: kind === "Job" ? "OnFailure" : undefined,
    initContainers,
    containers: running?.map((runningContainer, index) =>
      secret !== undefined && index === 0
        ? { ...runningContainer, env: [variable] }
        : runningContainer,
    ),
  });
  return mergeValues(spec, workload.podSpec ?? {}) as JsonObject;
}

function budgetOf(
  name: string,
  matchLabels: JsonObject,
  { disruptionBudget }: ChartWorkload,
  { values, namespace }: ReleaseContext,
): ApiObject[] {
  const budget = disruptionBudget === undefined ? undefined : read(values, disruptionBudget);
  if (valueAt(budget, "enabled") !== true) return [];
  const numbers = present({
    minAvailable: valueAt(budget, "minAvailable"),
    maxUnavailable: valueAt(budget, "maxUnavailable"),
  });
  return [
    {
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata: { name, namespace },
      spec: {
        selector: { matchLabels },
        ...(Object.keys(numbers).length > 0 ? numbers : { minAvailable: 1 }),
      },
    },
  ];
}

/** What a StatefulSet has besides its pods. */
function statefulSpec(workload: ChartWorkload, { values, fullname }: ReleaseContext): JsonObject {
  const { placementPaths, claim } = workload;
  const storageClassName = claim && read(values, claim.storageClass);
  const template = claim && {
    metadata: { name: "data" },
    spec: {
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: read(values, claim.size) ?? claim.defaultSize ?? null } },
      ...(typeof storageClassName === "string" && { storageClassName }),
    },
  };
  const hasClaim =
    claim !== undefined && (claim.enabled === undefined || isOn(values, claim.enabled));
  return {
    serviceName: `${fullname}-internal`,
    podManagementPolicy: firstOf(values, placementPaths, "podManagementPolicy") ?? "Parallel",
    updateStrategy: {
      type: firstOf(values, placementPaths, "updateStrategyType") ?? "RollingUpdate",
    },
    ...(hasClaim && template !== undefined && { volumeClaimTemplates: [template] }),
  };
}

const hookAnnotations = {
  "helm.sh/hook": "post-install",
  "helm.sh/hook-delete-policy": "before-hook-creation,hook-succeeded",
};

function objectsOf(
  workload: ChartWorkload,
  context: ReleaseContext,
  { entry, extras }: ChartModel,
): readonly ApiObject[] {
  const { kind } = workload;
  const { values, namespace, release, fullname } = context;
  if (kind === "CronJob" || !isCreated(workload, values)) return [];
  const name =
    workload.name === fullname ? fullname : workload.name.replace(entry.name, () => fullname);
  const labels = {
    ...(workload.hasOnlyOwnLabels !== true && {
      "app.kubernetes.io/name": entry.name,
      "app.kubernetes.io/instance": release,
    }),
    ...workload.labels,
  };
  const annotations = {
    ...objectAt(firstOf(values, workload.placementPaths, "podAnnotations") ?? {}),
    ...extras.annotations?.(workload.name, values),
  };
  const pod = podSpec(workload, context, entry.isRestricted === true);
  const stated = workload.extraContainers ? objectsAt(read(values, workload.extraContainers)) : [];
  // A modelled pod has no volumes.
  const sidecars = stated.map((sidecar) => present({ ...sidecar, volumeMounts: undefined }));
  const template = {
    metadata: present({ labels: { ...labels, ...modelledLabel }, annotations }),
    spec: { ...pod, containers: [...objectsAt(pod, "containers"), ...sidecars] },
  };
  const chosen = workload.strategy === undefined ? undefined : read(values, workload.strategy);
  const strategy = workload.isRecreated ? { type: "Recreate" } : chosen;
  const spec = present({
    replicas: replicasOf(workload, values),
    selector: kind === "Job" ? undefined : { matchLabels: labels },
    [kind === "DaemonSet" ? "updateStrategy" : "strategy"]: isObject(strategy)
      ? { type: "RollingUpdate", ...strategy }
      : undefined,
  });
  return [
    {
      apiVersion: kind === "Job" ? "batch/v1" : "apps/v1",
      kind,
      metadata: { name, namespace, ...(kind === "Job" && { annotations: hookAnnotations }) },
      spec: { ...spec, ...(kind === "StatefulSet" && statefulSpec(workload, context)), template },
    },
    ...budgetOf(name, labels, workload, context),
  ];
}

/** Renders the model of a chart: its workloads with the values of the release, and its other objects. */
export function renderModel(model: ChartModel, release: Release): readonly ApiObject[] {
  const context = contextOf(model, release);
  return [
    ...(model.extras.objects?.(context) ?? []),
    ...model.entry.workloads.flatMap((workload) => objectsOf(workload, context, model)),
  ].map((object) => ({
    ...object,
    metadata: {
      ...object.metadata,
      labels: { ...objectAt(object.metadata, "labels"), ...modelledLabel },
    },
  }));
}
