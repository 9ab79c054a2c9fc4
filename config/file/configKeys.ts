import { isEncrypted } from "../names/coreSecrets";
import type { Path } from "./yamlText";

/* The keys and values of a stack's configuration. */

/** Namespace of the project's configuration keys. */
export const namespace = "hybrid";

/** The engine adds the project's namespace to a key without one. */
export const fullKey = (key: string): string => (key.includes(":") ? key : `${namespace}:${key}`);

/** A key without the project's namespace. */
export const shortKey = (key: string): string => key.replace(/^hybrid:/, "");

/** Parses a section, which may be JSON text. An empty section counts as absent. */
export function parseSection(value: unknown): unknown {
  if (value === null || value === "") return undefined;
  if (typeof value !== "string") return value;
  try {
    return JSON.parse(value);
  } catch {
    return value;
  }
}

/** Paths of all scalars and encrypted values below a value. */
export function leafPaths(value: unknown, path: Path = []): readonly Path[] {
  const isCollection = typeof value === "object" && value !== null;
  if (!isCollection || isEncrypted(value)) return [path];
  const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return entries.flatMap(([key, below]) => leafPaths(below, [...path, key]));
}
