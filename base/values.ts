export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** False for an instance of a class, such as an Output, an asset or a promise. */
export function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (!isRecord(value)) return false;
  // Each realm has its own `Object.prototype`.
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Returns an own property. Kubernetes labels can have names such as `constructor`. */
export const ownValue = <T>(object: Readonly<Record<string, T>>, key: string): T | undefined =>
  Object.hasOwn(object, key) ? object[key] : undefined;

/**
 * Copies a value without null properties and elements. Official provider plugins return null for properties
 * that are not set.
 */
export function withoutNulls<T>(value: T): T;
export function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) {
    const list: readonly unknown[] = value;
    return list.filter((element) => element !== null).map((element) => withoutNulls(element));
  }
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, child]) => child !== null)
      .map(([key, child]) => [key, withoutNulls(child)]),
  );
}

/** Returns the value at a path, or undefined. Reads no other value, because unknown values throw. */
export function valueAt(value: unknown, ...path: readonly string[]): unknown {
  let current = value;
  for (const key of path) {
    if (!isRecord(current)) return undefined;
    current = key in Object.prototype ? ownValue(current, key) : current[key];
  }
  return current;
}

/** Returns the value at a path of keys and list indices, or undefined. */
export const valueAtPath = (value: unknown, path: readonly PropertyKey[]): unknown =>
  path.reduce(
    (parent, key) => (parent as Readonly<Record<PropertyKey, unknown>> | undefined)?.[key],
    value,
  );

/**
 * Merges values as Helm and a JSON merge patch do: plain objects are merged, other values replaced, and null removes
 * a key. Only a null of `base` stays.
 */
export function mergeValues(
  base: Readonly<Record<string, unknown>>,
  over: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> {
  const merged = new Map(Object.entries(base));
  for (const [key, value] of Object.entries(over)) {
    if (value === null) merged.delete(key);
    else merged.set(key, mergeValue(merged.get(key), value));
  }
  return Object.fromEntries(merged);
}

/** Like `mergeValues`, for values of any type. */
export const mergeValue = (base: unknown, over: unknown): unknown =>
  isPlainObject(over) ? mergeValues(isPlainObject(base) ? base : {}, over) : over;

/** Functions that read the elements of a list, so that an unknown element hides no other. */
export function elementReaders(value: unknown): readonly (() => unknown)[] {
  if (!Array.isArray(value)) return [];
  const list: readonly unknown[] = value;
  return Array.from({ length: list.length }, (_, index) => () => list[index]);
}

/** Returns a string unchanged, and any other value as JSON. */
export function toText(value: unknown): string {
  return typeof value === "string" ? value : formatJson(value);
}

/** Returns a string unchanged, and "" for any other value. */
export function textOrEmpty(value: unknown): string {
  return typeof value === "string" ? value : "";
}

/** The elements of a list as strings; none if the value is not a list. */
export function toStrings(value: unknown): readonly string[] {
  return elementReaders(value).map((read) => String(read()));
}

/** Formats a value as JSON for a message. */
export function formatJson(value: unknown): string {
  return value === undefined ? "nothing" : JSON.stringify(value);
}

/** Creates a record with lazy values, so that an unknown value hides no other. */
export function lazyRecord(
  readers: Readonly<Record<string, () => unknown>>,
): Readonly<Record<string, unknown>> {
  const record: Record<string, unknown> = {};
  for (const [key, get] of Object.entries(readers)) {
    Object.defineProperty(record, key, { get, enumerable: true });
  }
  return record;
}

/** The whole days between two dates or times of ISO 8601. */
export const daysBetween = (earlier: string, later: string): number =>
  Math.floor((Date.parse(later.slice(0, 10)) - Date.parse(earlier)) / 86_400_000);
