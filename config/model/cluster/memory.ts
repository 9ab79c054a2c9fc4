import type { ChartWorkload, ContainerSize } from "../../../catalog/chart";
import { isPlainObject, mergeValues } from "../../../base/values";
import { claimedGib } from "../cost/quantity";
import type { PlannedPods } from "../plans/plan";
import { type Json, valueAt } from "../../../base/json";
import { steadyLimitMiB } from "./pods";
import type { Site } from "../../sections/settings";
import { type InstallationSettings, type InstalledRelease, installedParts } from "./installedParts";
import { sum } from "../../../base/sum";
import { topologyOf, type TopologySettings } from "../nodes/topology";

/** Memory requests and limits of all pods on one VPS. */
interface MemoryDemand {
  readonly requestsMiB: number;
  readonly limitsMiB: number;
}

type MemorySettings = InstallationSettings &
  Pick<TopologySettings, "cluster"> & {
    readonly helmValues?: Readonly<Record<string, unknown>> | undefined;
  };

/** Pods with the part of the stack that they belong to. */
export interface InstalledPods extends PlannedPods {
  /** Section of the stack file; undefined for what every cluster has. */
  readonly section: string | undefined;
  /** The site of pods with the placement `vps` or `home` in this topology. */
  readonly site: Site | undefined;
  readonly isDaemonSet?: true;
}

type ValueAt = (path: string) => Json | undefined;

/** A workload with the replicas and the memory of the values. */
function withValues(workload: ChartWorkload, at: ValueAt): ChartWorkload {
  const memoryAt = (path: string, defaultMiB = 0): number =>
    (claimedGib(at(`${path}.memory`)) ?? defaultMiB / 1_024) * 1_024;
  const { replicas } = workload;
  const count = Number(replicas && (at(replicas.path) ?? undefined));
  const resized = workload.containers.map((container) => {
    const { resources, size: own } = container;
    if (resources === undefined) return container;
    const requestMiB = memoryAt(`${resources}.requests`, own?.requestMiB);
    const limitMiB = memoryAt(`${resources}.limits`, own?.limitMiB);
    const peakMiB = limitMiB === own?.limitMiB ? (own.peakMiB ?? 0) : 0;
    return { ...container, size: { requestMillicores: 0, ...own, requestMiB, limitMiB, peakMiB } };
  });
  const scaled = replicas && Number.isInteger(count) && { replicas: { ...replicas, count } };
  return { ...workload, containers: resized, ...scaled };
}

/** The workloads that a release creates with its values and those of `helmValues`. */
export function workloadsOf(
  { chart, values }: InstalledRelease,
  helmValues: unknown,
): readonly ChartWorkload[] {
  const merged = mergeValues(values ?? {}, isPlainObject(helmValues) ? helmValues : {});
  const isEmpty = Object.keys(merged).length === 0;
  const at: ValueAt = (path) => (isEmpty ? undefined : valueAt(merged as Json, ...path.split(".")));
  return chart.workloads
    .filter(({ enabledBy = [] }) =>
      enabledBy.every(
        (toggle) => (at(toggle.path) ?? (values === undefined || toggle.default)) !== false,
      ),
    )
    .filter(({ disabledBy }) => disabledBy === undefined || at(disabledBy) !== true)
    .map((workload) => withValues(workload, at));
}

/** Init containers run one after the other before the main containers, so only the largest one counts. */
function podMemory(workload: ChartWorkload, memory: (size: ContainerSize) => number): number {
  const memoryOf = (isInit: boolean): readonly number[] =>
    workload.containers.flatMap(({ size, isTransient, ...container }) =>
      size === undefined || isTransient === true || (container.isInit === true) !== isInit
        ? []
        : [memory(size)],
    );
  return Math.max(sum(memoryOf(false)), ...memoryOf(true));
}

/** The pods of a workload that run permanently. */
function podsOf(
  workload: ChartWorkload,
): readonly (PlannedPods & Pick<InstalledPods, "isDaemonSet">)[] {
  const { kind, name, placement, isSpread, replicas } = workload;
  if (kind === "Job" || kind === "CronJob") return [];
  const size = {
    requestMiB: podMemory(workload, ({ requestMiB }) => requestMiB),
    limitMiB: podMemory(workload, steadyLimitMiB),
  };
  const isOnePerNode = isSpread === true || kind === "DaemonSet";
  return [
    {
      name,
      placement,
      size,
      replicas: replicas?.count ?? replicas?.default ?? 1,
      ...(isOnePerNode && { isSpread: true }),
      ...(kind === "DaemonSet" && { isDaemonSet: true }),
    },
  ];
}

/** All pods of a stack but those of its applications. */
export function installedPods(settings: MemorySettings): readonly InstalledPods[] {
  const { core, bulkSite, sites } = topologyOf({
    cluster: settings.cluster,
    nodes: settings.nodes,
  });
  const siteOf = ({ placement }: PlannedPods, own: Site | undefined): Site | undefined => {
    if (placement !== "vps" && placement !== "home") return undefined;
    if (own !== undefined) return own;
    if (sites.length === 0) return placement;
    return placement === "vps" ? core : bulkSite;
  };
  return installedParts(settings).flatMap(({ section, releases, pods, site }) =>
    releases
      .flatMap((release) => workloadsOf(release, settings.helmValues?.[release.chart.name]))
      .flatMap(podsOf)
      .concat(pods)
      .map((pod) => ({ ...pod, section, site: siteOf(pod, pod.site ?? site) })),
  );
}

/** Number of pods on one VPS while the other VPS is down. */
function countOnOneVps({ placement, site, isSpread, replicas = 1 }: InstalledPods): number {
  if (placement === "every" || placement === "members") return 1;
  if (site !== "vps") return 0;
  return isSpread === true ? Math.min(1, replicas) : replicas;
}

/** Memory demand of one VPS while the other VPS is down, for what the stack installs. */
export function memoryOnOneVps(settings: MemorySettings): MemoryDemand {
  const pods = installedPods(settings);
  const total = (kind: keyof PlannedPods["size"]): number =>
    sum(pods.map((pod) => countOnOneVps(pod) * pod.size[kind]));
  return { requestsMiB: total("requestMiB"), limitsMiB: total("limitMiB") };
}
