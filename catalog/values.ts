import { isPlainObject, mergeValues } from "../base/values";
import type { Chart, ChartValues, ContainerSize } from "./chart";

export type { ChartValues };

/** The field `resources` of a container. */
export interface ContainerResources {
  readonly requests: { readonly cpu: string; readonly memory: string };
  readonly limits: { readonly memory: string };
}

export const resourcesOf = (size: ContainerSize): ContainerResources => ({
  requests: { cpu: `${String(size.requestMillicores)}m`, memory: `${String(size.requestMiB)}Mi` },
  limits: { memory: `${String(size.limitMiB)}Mi` },
});

const nest = (path: string, value: unknown): ChartValues =>
  path
    .split(".")
    .toReversed()
    .reduce((below, key) => ({ [key]: below }), value) as ChartValues;

/** Values with the container sizes and replica counts of a catalogue entry. */
export const sizeValues = ({ workloads }: Chart): ChartValues =>
  workloads
    .flatMap(({ containers, replicas }) => [
      ...containers.flatMap(({ resources, size }) =>
        resources === undefined || size === undefined ? [] : [nest(resources, resourcesOf(size))],
      ),
      ...(replicas?.count === undefined ? [] : [nest(replicas.path, replicas.count)]),
    ])
    .reduce(mergeValues, {});

/** Values that give each workload one replica and no disruption budget, which could block a drain. */
export const singleReplicaValues = ({ workloads }: Chart): ChartValues =>
  workloads
    .flatMap(({ replicas, disruptionBudget }) => [
      ...(replicas?.count === undefined ? [] : [nest(replicas.path, 1)]),
      ...(disruptionBudget === undefined ? [] : [nest(`${disruptionBudget}.enabled`, false)]),
    ])
    .reduce(mergeValues, {});

/** Helm removes a default whose value is null. `mergeValues` keeps a null only in its base. */
function withNull(values: unknown, [key, ...rest]: readonly string[]): unknown {
  if (key === undefined) return null;
  const map = isPlainObject(values) ? values : {};
  return { ...map, [key]: withNull(map[key], rest) };
}

const withoutCpuLimits = (chart: Chart, values: ChartValues): ChartValues =>
  (chart.hasCpuLimits ? chart.workloads : [])
    .flatMap(({ containers }) => containers)
    .flatMap(({ resources, size }) => (size && resources ? [`${resources}.limits.cpu`] : []))
    .reduce((all, path) => withNull(all, path.split(".")) as ChartValues, values);

/** Merges the sizes of the catalogue, the values of the program and those of the stack file. */
export const releaseValues = (
  chart: Chart,
  own: object,
  fromStackFile: ChartValues = {},
): ChartValues =>
  [own as ChartValues, fromStackFile].reduce(
    mergeValues,
    withoutCpuLimits(chart, sizeValues(chart)),
  );
