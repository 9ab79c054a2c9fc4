import { isDeepStrictEqual } from "node:util";
import type { ChartValues } from "../../../catalog/values";
import { isPlainObject } from "../../../base/values";
import { withoutDecrypted } from "../../../config/problems/decrypted";

/** A value of the program that an override names. */
export interface Touched {
  readonly path: readonly string[];
  readonly ours: unknown;
  /** Such as `replaces false`, with our value only. Undefined if the value stays. */
  readonly effect: string | undefined;
}

/** A value of the program that no message may print, or that only Talos knows. */
export class Described {
  public constructor(public readonly description: string) {}
}

const longestValue = 200;

function shown(value: unknown): string {
  if (value instanceof Described) return value.description;
  const printable = (part: unknown): unknown => {
    if (Array.isArray(part)) return part.map(printable);
    if (isPlainObject(part))
      return Object.fromEntries(
        Object.entries(part).map(([key, child]) => [key, printable(child)]),
      );
    // An Output can be a secret.
    return typeof part === "object" && part !== null ? "[computed]" : part;
  };
  const text = withoutDecrypted(JSON.stringify(printable(value)));
  return text.length > longestValue ? `${text.slice(0, longestValue - 1)}…` : text;
}

export const removal = (ours: unknown): string => `removes ${shown(ours)}`;

export const lossOf = (items: readonly unknown[]): string | undefined =>
  items.length === 0 ? undefined : `loses ${items.map(shown).join(", ")}`;

/** People quote numbers and booleans, and most templates print both alike. */
function isSame(ours: unknown, theirs: unknown): boolean {
  const isScalar = (value: unknown): value is string | number | boolean =>
    typeof value !== "object";
  return isScalar(ours) && isScalar(theirs)
    ? String(ours) === String(theirs)
    : isDeepStrictEqual(ours, theirs);
}

/** The effect of a value that takes the place of ours. */
export function replacement(ours: unknown, theirs: unknown): string | undefined {
  if (Array.isArray(ours) && Array.isArray(theirs))
    return lossOf(ours.filter((item) => !theirs.some((theirItem) => isSame(item, theirItem))));
  return isSame(ours, theirs) ? undefined : `replaces ${shown(ours)}`;
}

/** Compares as `mergeValues` merges: maps are merged, other values replaced, and null removes a key. */
export function touchedByValues(
  ours: ChartValues,
  override: ChartValues,
  above: readonly string[] = [],
): readonly Touched[] {
  return Object.entries(override).flatMap(([key, theirs]) => {
    const [own, path] = [Object.hasOwn(ours, key) ? ours[key] : undefined, [...above, key]];
    // Our null only removes a default of the chart.
    if (own === undefined || own === null) return [];
    if (isPlainObject(own) && isPlainObject(theirs)) return touchedByValues(own, theirs, path);
    return { path, ours: own, effect: theirs === null ? removal(own) : replacement(own, theirs) };
  });
}
