import { charts, type InstalledChart } from "../../../catalog";
import { type ValueKind, valuePaths } from "../../../catalog/valuePaths";
import { editFix } from "../../problems/fix";
import { isTypoOf, nearest } from "../../../base/nearest";
import { formatValue, type Problem } from "../../problems/problem";
import { parseQuantity } from "../../../base/quantity";
import { isRecord } from "../../../base/values";
import type { Check } from "../common/check";

const resourceKeys = ["requests", "limits", "claims"];
const resourceNames = ["cpu", "memory", "ephemeral-storage"];

const invalidValue = (path: string, expected: string, value: unknown): Problem => ({
  path,
  message: `expected ${expected}, got ${formatValue(value)}`,
  ...editFix(`make hybrid:${path} ${expected}`),
});

function unknownKey(parent: string, key: string, known: readonly string[]): Problem {
  const path = `${parent}.${key}`;
  const name = nearest(key, known);
  const hint = name === undefined ? `known keys: ${known.join(", ")}` : `did you mean "${name}"?`;
  const fix = editFix(`rename hybrid:${path} to ${name ?? "one of them"}`);
  return { path, message: `unknown key; ${hint}`, ...fix };
}

/** Checks the entries of a map. null is always valid: it removes a value. */
function checkEntries(
  path: string,
  value: unknown,
  check: (key: string, entry: unknown) => readonly Problem[],
): readonly Problem[] {
  if (!isRecord(value)) return [invalidValue(path, "a map", value)];
  return Object.entries(value).flatMap(([key, entry]) => (entry === null ? [] : check(key, entry)));
}

const checkQuantities = (path: string, value: unknown): readonly Problem[] =>
  checkEntries(path, value, (name, amount) => {
    const isExtended = name.includes("/") || name.startsWith("hugepages-");
    if (!isExtended && !resourceNames.includes(name)) {
      return [unknownKey(path, name, resourceNames)];
    }
    if (parseQuantity(amount) !== undefined) return [];
    const expected = `a quantity such as ${name === "cpu" ? "100m" : "256Mi"}`;
    return [invalidValue(`${path}.${name}`, expected, amount)];
  });

const checkByKind: Record<ValueKind, (path: string, value: unknown) => readonly Problem[]> = {
  // In a template, every non-empty string is true, also "false". Vault's chart inherits a value with "-".
  boolean: (path, value) =>
    typeof value === "boolean" || value === "true" || value === "-"
      ? []
      : [invalidValue(path, "true or false without quotes", value)],
  count: (path, value) =>
    /^\d+$/.test(String(value)) ? [] : [invalidValue(path, "a whole number", value)],
  resources: (path, value) =>
    checkEntries(path, value, (key, entry) => {
      if (!resourceKeys.includes(key)) return [unknownKey(path, key, resourceKeys)];
      return key === "claims" ? [] : checkQuantities(`${path}.${key}`, entry);
    }),
  other: () => [],
};

type KnownValue = readonly [keys: readonly string[], kind: ValueKind];

function checkValue(
  path: string,
  value: unknown,
  known: readonly KnownValue[],
): readonly Problem[] {
  const kind = known.find(([keys]) => keys.length === 0)?.[1];
  if (kind !== undefined) return checkByKind[kind](path, value);
  const names = known.flatMap(([keys]) => keys.slice(0, 1));
  return checkEntries(path, value, (key, entry) => {
    const below = known.flatMap(([[first, ...rest], knownValue]): KnownValue[] =>
      first === key ? [[rest, knownValue]] : [],
    );
    if (below.length > 0) return checkValue(`${path}.${key}`, entry, below);
    const [first = "", second] = key.split(".");
    if (second !== undefined && names.includes(first)) {
      return [invalidValue(path, "nested maps, without dots in their keys", key)];
    }
    const meant = names.filter((name) => isTypoOf(key, name));
    return meant.length === 0 ? [] : [unknownKey(path, key, meant)];
  });
}

export function checkChart(chart: InstalledChart, values: unknown): readonly Problem[] {
  const known = [...valuePaths(chart)].map(([path, kind]): KnownValue => [path.split("."), kind]);
  return checkValue(`helmValues.${chart.name}`, values ?? {}, known);
}

/** Checks the values that the catalogue describes. Helm checks the others, if the chart has a schema. */
export const helmValues: Check = ({ helmValues: values = {} }) =>
  [...new Map(Object.values(charts).map((chart) => [chart.name, chart]))].flatMap(([name, chart]) =>
    checkChart(chart, values[name]),
  );
