import { releaseValues } from "../../../catalog/values";
import { textOrEmpty, valueAt } from "../../../base/values";
import type { Settings } from "../../sections/settings";
import { claimedGib } from "../cost/quantity";
import type { Plan, PlannedRelease } from "./plan";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { objectsOf } from "./planObjects";

export interface ClaimOfPlan {
  readonly namespace: string;
  readonly storageClass: string;
  readonly sizeGiB: number;
}

function claimsOfObject({ kind, metadata, spec }: PlannedObject): readonly ClaimOfPlan[] {
  if (kind !== "PersistentVolumeClaim") return [];
  return [
    {
      namespace: metadata.namespace ?? "default",
      storageClass: textOrEmpty(valueAt(spec, "storageClassName")),
      sizeGiB: claimedGib(valueAt(spec, "resources", "requests", "storage")) ?? 0,
    },
  ];
}

function claimsOfRelease(
  { chart, values }: PlannedRelease,
  helmValues: Settings["helmValues"],
): readonly ClaimOfPlan[] {
  const merged = releaseValues(chart, values, helmValues[chart.name]);
  const value = (path: string): unknown => valueAt(merged, ...path.split("."));
  return chart.workloads.flatMap(({ kind, claim, replicas, enabledBy = [] }) => {
    if (claim === undefined) return [];
    const switches = [...enabledBy, ...(claim.enabled ? [claim.enabled] : [])];
    if (switches.some((toggle) => (value(toggle.path) ?? toggle.default) === false)) return [];
    const count =
      kind === "StatefulSet" && replicas ? (value(replicas.path) ?? replicas.default) : 1;
    return Array.from({ length: typeof count === "number" ? count : 1 }, () => ({
      namespace: chart.namespace,
      storageClass: textOrEmpty(value(claim.storageClass)),
      sizeGiB: claimedGib(value(claim.size) ?? claim.defaultSize) ?? 0,
    }));
  });
}

/** The claims among the objects of a plan, and those of its charts. Those of operators are never at Hetzner. */
export const claimsOfPlan = (
  plan: Plan,
  helmValues: Settings["helmValues"],
): readonly ClaimOfPlan[] => [
  ...objectsOf(plan).flatMap(claimsOfObject),
  ...(plan.releases ?? []).flatMap((release) => claimsOfRelease(release, helmValues)),
];
