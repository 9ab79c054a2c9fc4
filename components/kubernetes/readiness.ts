import { type Json, objectsAt } from "../../config/base/json";
import type { Condition } from "../../config/base/kubernetes/kinds/live";

export function readyConditionOf(object: Json | undefined): Condition | undefined {
  const conditions: readonly Condition[] = objectsAt(object, "status", "conditions");
  return conditions.find(({ type }) => type === "Ready");
}

/** Whether a node, a pod or the object of an operator is ready. */
export const isReady = (object: Json | undefined): boolean =>
  readyConditionOf(object)?.status === "True";
