import type { Chart, ChartWorkload } from "./chart";

/** What a chart expects at a path of its values. */
export type ValueKind = "boolean" | "count" | "resources" | "other";

type Entry = readonly [path: string | undefined, kind: ValueKind];

const placementKeys = ["nodeSelector", "affinity", "tolerations"];

function entriesOf(workload: ChartWorkload): readonly Entry[] {
  const { containers, enabledBy = [], placementPaths, replicas, claim } = workload;
  const placement = placementPaths.flatMap((path) =>
    placementKeys.map((key) => (path === "" ? key : `${path}.${key}`)),
  );
  const others = [...placement, workload.strategy, workload.disruptionBudget, claim?.storageClass];
  return [
    [replicas?.path, "count"],
    ...containers.map(({ resources }): Entry => [resources, "resources"]),
    ...[...enabledBy, replicas?.enabledBy].map((toggle): Entry => [toggle?.path, "boolean"]),
    ...others.map((path): Entry => [path, "other"]),
  ];
}

/** The paths of the values that a catalogue entry describes. A chart has many more. */
export const valuePaths = ({ workloads }: Chart): ReadonlyMap<string, ValueKind> =>
  new Map(
    workloads
      .flatMap(entriesOf)
      .flatMap(([path, kind]) => (path === undefined ? [] : [[path, kind] as const])),
  );
