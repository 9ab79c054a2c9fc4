import { type Json, valueAt } from "../../base/json";

/** The strings in the list at a path. */
export const textsAt = (object: Json, ...path: readonly string[]): readonly string[] =>
  [valueAt(object, ...path)].flat().filter((item) => typeof item === "string");
