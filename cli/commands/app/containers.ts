import { containersOf, containerStatuses } from "../../../components/kubernetes/imagePulls";
import { type Json, type JsonObject, objectsAt, textAt } from "../../../config/base/json";
import { formatValue } from "../../../config/problems/problem";
import { UsageError } from "../../base/command/exitCodes";

/** A container of one pod. */
export interface PodContainer {
  readonly pod: JsonObject;
  readonly name: string;
  /** Undefined before the pod has a node. */
  readonly status: Json | undefined;
}

/** In the order of their start. */
export function containersIn(pod: JsonObject): readonly PodContainer[] {
  const statuses = containerStatuses(pod);
  return containersOf(pod["spec"])
    .map((container) => textAt(container, "name"))
    .map((name) => ({ pod, name, status: statuses.find((one) => one["name"] === name) }));
}

/** @throws UsageError if none has the name */
export function containersNamed(
  all: readonly PodContainer[],
  name: string,
): readonly PodContainer[] {
  const found = all.filter((one) => one.name === name);
  if (found.length > 0 || all.length === 0) return found;
  const names = [...new Set(all.map((one) => one.name))].join(", ");
  throw new UsageError(
    `--container: expected a container or a setup step, got ${formatValue(name)}`,
    `choose from ${names}`,
  );
}

/** Why a container does not run, as the kubelet or the scheduler reports it. Empty if neither does. */
export function containerObstacle({ pod, status }: PodContainer): string {
  const unscheduled = objectsAt(pod, "status", "conditions").find(
    (one) => one["type"] === "PodScheduled" && one["status"] === "False",
  );
  return ["reason", "message"]
    .map((key) => textAt(status, "state", "waiting", key) || textAt(unscheduled, key))
    .filter(Boolean)
    .join(": ");
}
