import { type Json, objectsAt, textAt } from "../../config/base/json";

export const readyConditionOf = (object: Json | undefined): Json | undefined =>
  objectsAt(object, "status", "conditions").find(({ type }) => type === "Ready");

/** Whether a node, a pod or the object of an operator is ready. */
export const isReady = (object: Json | undefined): boolean =>
  textAt(readyConditionOf(object), "status") === "True";
