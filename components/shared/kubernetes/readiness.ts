import type { Condition, ObjectWithConditions } from "../../../base/kubernetes/kinds/live";

export const readyConditionOf = (object: ObjectWithConditions | undefined): Condition | undefined =>
  object?.status?.conditions?.find(({ type }) => type === "Ready");

/** Whether a node, a pod or the object of an operator is ready. */
export const isReady = (object: ObjectWithConditions | undefined): boolean =>
  readyConditionOf(object)?.status === "True";
