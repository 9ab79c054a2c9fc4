import type { ContainerSize } from "../../../catalog/chart";
import { claimedGib } from "../cost/quantity";
import type { Plan, PlannedPods } from "../plans/plan";
import { objectsOf } from "../plans/planObjects";
import { type Json, objectsAt, textAt, valueAt } from "../../../base/json";
import { siteLabelKey } from "../../names/siteLabel";

/** The part of a limit that the memory checks count. */
export const steadyLimitMiB = ({ limitMiB, peakMiB = 0 }: ContainerSize): number =>
  limitMiB - peakMiB;

/** The memory of a pod, from the first of `keys` that each container states. */
function memoryMiB(pod: Json | undefined, ...keys: readonly string[]): number {
  const memoryOf = (container: Json): number =>
    1_024 *
    (keys.flatMap((key) => claimedGib(valueAt(container, "resources", key, "memory")) ?? [])[0] ??
      0);
  let running = 0;
  let atStart = 0;
  for (const container of objectsAt(pod, "initContainers")) {
    atStart = Math.max(atStart, running + memoryOf(container));
    if (valueAt(container, "restartPolicy") === "Always") running += memoryOf(container);
  }
  for (const container of objectsAt(pod, "containers")) running += memoryOf(container);
  return Math.max(atStart, running);
}

/** The site that a pod selects, by `nodeSelector` or by affinity. */
function siteOf(pod: Json | undefined): PlannedPods["site"] {
  const required = valueAt(
    pod,
    "affinity",
    "nodeAffinity",
    "requiredDuringSchedulingIgnoredDuringExecution",
  );
  const sites = objectsAt(required, "nodeSelectorTerms")
    .flatMap((term) => objectsAt(term, "matchExpressions"))
    .filter(({ key, operator }) => key === siteLabelKey && operator === "In")
    .flatMap(({ values }) => values);
  const selected = new Set([valueAt(pod, "nodeSelector", siteLabelKey), ...sites]);
  return (["vps", "home"] as const).find((name) => selected.has(name));
}

function podsOf(object: Json): readonly PlannedPods[] {
  const kind = textAt(object, "kind");
  if (!["Deployment", "StatefulSet", "DaemonSet"].includes(kind)) return [];
  const pod = valueAt(object, "spec", "template", "spec");
  const site = siteOf(pod);
  const isDaemonSet = kind === "DaemonSet";
  const isSpread =
    objectsAt(pod, "affinity", "podAntiAffinity", "requiredDuringSchedulingIgnoredDuringExecution")
      .length > 0;
  return [
    {
      name: textAt(object, "metadata", "name"),
      placement: site ?? (isDaemonSet ? "every" : "vps"),
      site,
      size: {
        requestMiB: memoryMiB(pod, "requests", "limits"),
        limitMiB: memoryMiB(pod, "limits", "requests"),
      },
      replicas: Number(valueAt(object, "spec", "replicas") ?? 1),
      ...((isSpread || isDaemonSet) && { isSpread: true }),
      ...(isDaemonSet && { isDaemonSet }),
    },
  ];
}

/** The permanent pods of a plan, but those of its releases. */
export const podsOfPlan = (plan: Plan): readonly PlannedPods[] => [
  ...(plan.pods ?? objectsOf(plan).flatMap((object) => podsOf(object as Json))),
  ...(plan.operatorPods ?? []),
];
