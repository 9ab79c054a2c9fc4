/** Returns an own property. Kubernetes labels can have names such as `constructor`. */
export const ownValue = <T>(object: Readonly<Record<string, T>>, key: string): T | undefined =>
  Object.hasOwn(object, key) ? object[key] : undefined;

export type Json = null | boolean | number | string | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: Json;
}

export const isObject = (value: Json | undefined): value is JsonObject =>
  typeof value === "object" && value !== null && !Array.isArray(value);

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

export function valueAt(parent: Json | undefined, ...path: readonly string[]): Json | undefined {
  let current = parent;
  for (const key of path) current = isObject(current) ? ownValue(current, key) : undefined;
  return current;
}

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

/** Merges values as Helm does: maps are merged, other values replaced, and null removes a key. */
export function mergeJson(base: Json, over: Json): Json {
  if (!isObject(base) || !isObject(over)) return over;
  const result = new Map(Object.entries(base));
  for (const [key, value] of Object.entries(over)) {
    if (value === null) result.delete(key);
    else result.set(key, mergeJson(ownValue(base, key) ?? null, value));
  }
  return Object.fromEntries(result);
}

/** Compares two values. The order of keys has no effect. */
export function deepEqual(left: Json | undefined, right: Json | undefined): boolean {
  if (isList(left) && isList(right)) {
    return (
      left.length === right.length && left.every((item, index) => deepEqual(item, right[index]))
    );
  }
  if (isObject(left) && isObject(right)) {
    const keys = new Set([...Object.keys(left), ...Object.keys(right)]);
    return [...keys].every((key) => deepEqual(ownValue(left, key), ownValue(right, key)));
  }
  return left === right;
}
