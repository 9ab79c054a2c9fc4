import { ownValue } from "../../base/values";
import { type Properties, type Value, containsUnknown, isProperties, reveal } from "./values";

export type ChangeKind = "add" | "update" | "delete";

export interface Change {
  /** Path in the engine's notation: `rules[0].port`, `metadata.labels["app.kubernetes.io/name"]`. */
  readonly path: string;
  readonly kind: ChangeKind;
  readonly replaces: boolean;
}

/** Keys and indexes that lead to a value. */
export type Steps = readonly (number | string)[];

const pathOf = (steps: Steps): string =>
  steps.reduce<string>((path, step) => {
    if (typeof step === "number") return `${path}[${step}]`;
    if (!/^[A-Za-z_$][\w$]*$/.test(step)) return `${path}[${JSON.stringify(step)}]`;
    return path === "" ? step : `${path}.${step}`;
  }, "");

/** The changed values. An unknown new value counts as a change. */
export function* differences(
  old: Value | undefined,
  next: Value | undefined,
  steps: Steps = [],
): Generator<{ readonly steps: Steps; readonly path: string; readonly kind: ChangeKind }> {
  const found = (kind: ChangeKind) => ({ steps, path: pathOf(steps), kind });
  if (old === undefined) {
    if (next !== undefined) yield found("add");
  } else if (next === undefined) {
    yield found("delete");
  } else if (isProperties(old) && isProperties(next)) {
    for (const key of new Set([...Object.keys(old), ...Object.keys(next)])) {
      yield* differences(ownValue(old, key), ownValue(next, key), [...steps, key]);
    }
  } else if (Array.isArray(old) && Array.isArray(next)) {
    const [olds, nexts] = [old as readonly Value[], next as readonly Value[]];
    for (let index = 0; index < Math.max(olds.length, nexts.length); index += 1) {
      yield* differences(olds[index], nexts[index], [...steps, index]);
    }
  } else if (old !== next || containsUnknown(next)) {
    yield found("update");
  }
}

const isBelow = (path: string, ancestor: string): boolean =>
  path === ancestor || path.startsWith(`${ancestor}.`) || path.startsWith(`${ancestor}[`);

/** Without keys that start with two underscores, which providers use internally. */
const propertiesOf = (properties: Properties): Value =>
  Object.fromEntries(
    Object.entries(properties)
      .filter(([key]) => !key.startsWith("__"))
      .map(([key, value]) => [key, reveal(value)]),
  );

export const changesBetween = (
  olds: Properties,
  news: Properties,
  replaceOnChange: readonly string[],
): Change[] =>
  [...differences(propertiesOf(olds), propertiesOf(news))].map(({ path, kind }) => ({
    path,
    kind,
    replaces: replaceOnChange.some((ancestor) => isBelow(path, ancestor)),
  }));
