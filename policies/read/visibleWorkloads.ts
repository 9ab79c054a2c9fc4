import type { ChartWorkload } from "../../catalog";
import { isRecord, valueAt } from "../../base/values";
import type { Release } from "./releases";
import { known } from "../engine/unknown";

/** Kind of the workloads of a chart outside of the catalogue, which its values do not show. */
const unknownKind = "pods";

export type VisibleWorkload = Omit<ChartWorkload, "kind"> & {
  readonly kind: ChartWorkload["kind"] | typeof unknownKind;
};

function workloadsBelow(
  release: string,
  values: unknown,
  path: readonly string[],
): readonly VisibleWorkload[] {
  const at = (...keys: readonly string[]): unknown => known(() => valueAt(values, ...keys))?.value;
  if (!isRecord(values) || at("enabled") === false) return [];
  const pathOf = (...keys: readonly string[]): string => [...path, ...keys].join(".");
  const classKey = ["storageClass", "storageClassName"].find(
    (key) => at("persistence", key) !== undefined,
  );
  const isPersistent = (at("persistence", "enabled") ?? classKey !== undefined) === true;
  // By convention, "-" selects no class.
  const usesExistingVolume =
    Boolean(at("persistence", "existingClaim")) || at("persistence", "storageClass") === "-";
  const hasClaim = isPersistent && !usesExistingVolume;
  const isPlaced = isRecord(at("nodeSelector")) || isRecord(at("affinity", "nodeAffinity"));
  const own: VisibleWorkload = {
    kind: unknownKind,
    name: [release, ...path].join("."),
    placement: "any",
    placementPaths: [pathOf()],
    containers: [],
    ...(hasClaim && {
      claim: {
        storageClass: pathOf("persistence", classKey ?? "storageClass"),
        size: pathOf("persistence", "size"),
      },
    }),
  };
  return [
    ...(isPlaced || hasClaim ? [own] : []),
    ...Object.keys(values).flatMap((key) => workloadsBelow(release, at(key), [...path, key])),
  ];
}

/**
 * Workloads of a chart outside of the catalogue, by the keys that most charts use: `nodeSelector`, `affinity`,
 * `tolerations` and `persistence`. `charts-are-known` reports that the rest is not checked.
 */
export const visibleWorkloads = (release: Release): readonly VisibleWorkload[] =>
  workloadsBelow(release.name, known(() => release.value(""))?.value, []);
