import { isRecord, mergeValue, valueAt as unknownAt } from "./values";

export type Json = null | boolean | number | string | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: Json;
}

export const isObject = (value: Json | undefined): value is JsonObject => isRecord(value);

export const isList = (value: Json | undefined): value is readonly Json[] => Array.isArray(value);

/** Returns undefined if the text is not JSON. */
export function tryParseJson(text: string): Json | undefined {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return undefined;
  }
}

/** Returns the object at a path, or an empty one. */
export function objectAt(parent: Json | undefined, ...path: readonly string[]): JsonObject {
  const found = valueAt(parent, ...path);
  return isObject(found) ? found : {};
}

export const valueAt = (parent: Json | undefined, ...path: readonly string[]): Json | undefined =>
  unknownAt(parent, ...path) as Json | undefined;

/** Returns the objects in the list at a path. */
export function objectsAt(parent: Json | undefined, ...path: readonly string[]): JsonObject[] {
  const found = valueAt(parent, ...path);
  return isList(found) ? found.filter(isObject) : [];
}

/** Returns the string at a path, or "", which Kubernetes omits. */
export function textAt(parent: Json | undefined, ...path: readonly string[]): string {
  const found = valueAt(parent, ...path);
  return typeof found === "string" ? found : "";
}

/** Returns the number at a path, or 0, which Kubernetes omits. */
export function numberAt(parent: Json | undefined, ...path: readonly string[]): number {
  const found = valueAt(parent, ...path);
  return typeof found === "number" ? found : 0;
}

/** Formats a value as a Helm template does; "" for null. */
export function templateText(value: Json | undefined): string {
  if (value === undefined || value === null) return "";
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** `mergeValues` with the types of JSON. */
export const mergeJson = (base: Json, over: Json): Json => mergeValue(base, over) as Json;
