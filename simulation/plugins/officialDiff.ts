import { isDeepStrictEqual } from "node:util";
import { ownValue } from "../../base/values";
import { type Change, type Steps, differences } from "./diff";
import { defaultsKey } from "./defaults";
import {
  type PropertyBehavior,
  type ResourceBehavior,
  childPath,
  childrenOf,
} from "./tables/table";
import { type Properties, type Value, isProperties, revealAll } from "./values";

const emptyValues: Readonly<Record<string, Value>> = {
  boolean: false,
  integer: 0,
  number: 0,
  string: "",
};

const emptyValue = (type: PropertyBehavior["type"]): Value | undefined => {
  if (type.endsWith("[]")) return [];
  return type.endsWith("{}") ? {} : emptyValues[type];
};

const sorted = (items: readonly Value[]): readonly string[] =>
  items.map((item) => JSON.stringify(item)).toSorted();

/**
 * Values as the provider compares them, with its defaults for absent ones.
 *
 * @param stored values that absent computed properties keep
 */
function normalized(
  behavior: ResourceBehavior,
  parent: string,
  values: Properties,
  stored: Value | undefined,
): Properties {
  const before = isProperties(stored) ? stored : {};
  const defaultOf = (key: string, own: PropertyBehavior): Value | undefined => {
    const known = own.isComputed ? ownValue(before, key) : (own.default ?? own.implied);
    return known ?? (behavior.library === "sdk" ? emptyValue(own.type) : undefined);
  };
  const normalizedValue = (key: string, own: PropertyBehavior): Value | undefined => {
    const path = childPath(parent, key);
    const given = ownValue(values, key) ?? undefined;
    // For a computed property, its default means that it is absent.
    const isGiven = !own.isComputed || !isDeepStrictEqual(given, own.default);
    const value = (isGiven ? given : undefined) ?? defaultOf(key, own);
    const kept = ownValue(before, key);
    if (own.type === "object" && isProperties(value))
      return normalized(behavior, path, value, kept);
    if (!Array.isArray(value)) return value;
    const keptItems = Array.isArray(kept) ? (kept as readonly Value[]) : [];
    const items = (value as readonly Value[]).map((item, index) =>
      own.type === "object[]" && isProperties(item)
        ? normalized(behavior, `${path}[]`, item, keptItems[index])
        : item,
    );
    const isReordered = own.isSet && isDeepStrictEqual(sorted(items), sorted(keptItems));
    return isReordered ? keptItems : items;
  };
  const rows = childrenOf(behavior, parent);
  const others = Object.entries(values).filter(
    ([key]) => key !== defaultsKey && !rows.some(([known]) => known === key),
  );
  return Object.fromEntries([
    ...others,
    ...rows.flatMap(([key, own]) => {
      const value = normalizedValue(key, own);
      return value === undefined ? [] : [[key, value] as const];
    }),
  ]);
}

/** The entry of a changed value, or of the nearest property above it. */
function behaviorOf({ properties }: ResourceBehavior, steps: Steps): PropertyBehavior | undefined {
  let [path, nearest]: [string, PropertyBehavior | undefined] = ["", undefined];
  for (const step of steps) {
    path = typeof step === "number" ? `${path}[]` : childPath(path, step);
    nearest = properties[path] ?? nearest;
  }
  return nearest;
}

/** The changes that `diff` of the official plugin returns. */
export function officialChanges(
  behavior: ResourceBehavior,
  { inputs, outputs }: { readonly inputs: Properties; readonly outputs: Properties },
  news: Properties,
): Change[] {
  const olds = normalized(behavior, "", revealAll(inputs), revealAll(outputs));
  const found = [...differences(olds, normalized(behavior, "", revealAll(news), olds))];
  const changes = found.flatMap(({ steps, path, kind }): Change[] => {
    const { change = "update", reason } = behaviorOf(behavior, steps) ?? {};
    if (change === "none") return [];
    const isReplaced = change === "replace";
    if (!isReplaced || reason === undefined) return [{ path, kind, replaces: isReplaced }];
    return [
      { path, kind, replaces: false },
      { path: reason, kind: "update", replaces: true },
    ];
  });
  const { outputs: recomputed = [], by = [] } = behavior.recomputed ?? {};
  const isRecomputed = changes.some(({ path }) => by.includes(path.split(/[.[]/, 1)[0] ?? path));
  return isRecomputed
    ? [
        ...changes,
        ...recomputed.map((path) => ({ path, kind: "update", replaces: false }) as const),
      ]
    : changes;
}
