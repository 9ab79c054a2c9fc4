import { isPlainObject } from "../values";

const collections: readonly string[] = ["annotations", "env", "volumeMounts", "volumes"];

const isEmpty = (value: unknown): boolean =>
  Array.isArray(value)
    ? value.length === 0
    : isPlainObject(value) && Object.keys(value).length === 0;

function isDropped(key: string, value: unknown, parent: object): boolean {
  if (key === "readOnly") return value === false;
  if (key === "value") return value === "" && "name" in parent;
  return collections.includes(key) && isEmpty(value);
}

/**
 * A workload, or a part of it, without the empty values that the API server drops. The provider would report
 * each of them as drift. Others have a meaning and stay, such as `emptyDir: {}`.
 */
export function withoutEmptyValues<Part>(part: Part): Part {
  if (Array.isArray(part)) return part.map(withoutEmptyValues) as Part;
  if (!isPlainObject(part)) return part;
  const kept = Object.entries(part).filter(([key, value]) => !isDropped(key, value, part));
  return Object.fromEntries(kept.map(([key, value]) => [key, withoutEmptyValues(value)])) as Part;
}
