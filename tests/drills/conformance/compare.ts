import { isDeepStrictEqual } from "node:util";
import { messageOf } from "../../../base/messageOf";
import { ownValue } from "../../../base/values";
import { defaultsKey, withDefaults, withoutNulls } from "../../../simulation/plugins/defaults";
import { differences } from "../../../simulation/plugins/diff";
import { officialChanges } from "../../../simulation/plugins/officialDiff";
import {
  type PropertyBehavior,
  type ResourceBehavior,
  childPath,
  childrenOf,
} from "../../../simulation/plugins/tables/table";
import {
  type Properties,
  type Value,
  isProperties,
  reveal,
  revealAll,
} from "../../../simulation/plugins/values";
import { anyValues, examples, neverRemoved, validValues } from "./examples";
import type { PluginProcess, StoredResource } from "./pluginProcess";

/** A property in a provider's schema. */
interface TypeSpec {
  readonly type?: string;
  readonly $ref?: string;
  readonly items?: TypeSpec;
}

type Specs = Readonly<Record<string, TypeSpec>>;

/** The part of a provider's schema that the comparison reads. */
interface Schema {
  readonly types?: Readonly<Record<string, { readonly properties?: Specs }>>;
  readonly resources?: Readonly<
    Record<string, { readonly properties?: Specs; readonly inputProperties?: Specs }>
  >;
}

/** In a preview, the engine's text for an unknown value. */
const unknown = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";
const emptyValues: Readonly<Record<string, Value>> = {
  array: [],
  boolean: false,
  integer: 0,
  number: 0,
  object: {},
  // Some ids are numbers in the plugin.
  string: "1",
};

/** The outputs of a preview as a state contains them, with empty values for unknown ones. */
function storedOutputs(schema: Schema, specs: Specs, outputs: Properties): Properties {
  const stored = (spec: TypeSpec | undefined, found: Value): Value => {
    const value = reveal(found);
    const type = spec?.type ?? "";
    if (value === unknown) return emptyValues[type] ?? null;
    if (value === null) return { string: "", integer: 0, number: 0, boolean: false }[type] ?? null;
    if (Array.isArray(value)) {
      return (value as readonly Value[]).map((item) => stored(spec?.items, item));
    }
    if (!isProperties(value) || spec === undefined) return value;
    const name = decodeURIComponent(spec.$ref?.replace(/^#\/types\//, "") ?? "");
    return storedOutputs(schema, ownValue(schema.types ?? {}, name)?.properties ?? {}, value);
  };
  return Object.fromEntries(
    Object.entries(outputs).map(([key, value]) => [key, stored(ownValue(specs, key), value)]),
  );
}

/** A preview returns no `__meta`. Without it, the plugin converts the state from its oldest format. */
const versioned = (outputs: Properties, version: number): Properties => ({
  ...withoutNulls(outputs),
  __meta: JSON.stringify({ schema_version: `${version}` }),
});

/** No state has a write-only input, and the plugin rejects it beside the ordinary one. */
const isWriteOnly = (path: string): boolean => /^\w+Wo(\.|$)/.test(path);

/** Valid values for the required properties of an object. */
function requiredBelow(type: string, facts: ResourceBehavior, parent: string): Properties {
  return Object.fromEntries(
    childrenOf(facts, parent)
      .filter(([, { isRequired }]) => isRequired)
      .map(([key, own]) => [key, valuesOf(type, facts, childPath(parent, key), own)[0]]),
  );
}

/** Two valid values of a property. */
function valuesOf(
  type: string,
  facts: ResourceBehavior,
  path: string,
  own: PropertyBehavior,
): readonly [Value, Value] {
  const known = validValues[type]?.[path] ?? anyValues[own.type];
  if (known !== undefined) return known;
  if (own.type === "object") return [requiredBelow(type, facts, path), null];
  return [[requiredBelow(type, facts, `${path}[]`)], []];
}

/** The example of a type with another value at a path, which `undefined` removes. */
function edited(
  type: string,
  facts: ResourceBehavior,
  path: string,
  value: Value | undefined,
): Properties {
  const put = (values: Properties, parent: string, keys: readonly string[]): Properties => {
    const [step = "", ...rest] = keys;
    const key = step.replace("[]", "");
    const below = childPath(parent, step);
    if (rest.length === 0) {
      const others = Object.entries(values).filter(([other]) => other !== key);
      return Object.fromEntries(value === undefined ? others : [...others, [key, value]]);
    }
    const found = values[key];
    const items: readonly Value[] = Array.isArray(found) ? (found as readonly Value[]) : [];
    const first = step.endsWith("[]") ? items[0] : found;
    const next = put(isProperties(first) ? first : requiredBelow(type, facts, below), below, rest);
    return { ...values, [key]: step.endsWith("[]") ? [next, ...items.slice(1)] : next };
  };
  return put(examples[type] ?? {}, "", path.split("."));
}

/**
 * Compares an official plugin with the table of one resource type.
 *
 * @param plugin configured
 * @returns a line for each difference
 */
export async function compare(
  plugin: PluginProcess,
  type: string,
  facts: ResourceBehavior,
): Promise<readonly string[]> {
  const schema = (await plugin.schema()) as Schema;
  const spec = schema.resources?.[type];
  const found = new Set<string>();
  const report = (property: string, expected: unknown, got: unknown): void => {
    const shown = (value: unknown): string =>
      value === undefined ? "nothing" : JSON.stringify(value);
    found.add(`${type} ${property}: expected ${shown(expected)}, got ${shown(got)}`);
  };

  const check = async (inputs: Properties, olds?: Properties): Promise<Properties> => {
    const official = revealAll(await plugin.check(type, inputs, olds));
    const ours = withDefaults(facts, inputs);
    for (const { steps, path } of differences(ours, official)) {
      if (steps.includes(defaultsKey) || facts.properties[path]?.isAutonamed === true) continue;
      const valueIn = (values: Properties): unknown =>
        steps.reduce<unknown>((value, step) => (value as Properties | undefined)?.[step], values);
      report(`${path} (check)`, valueIn(ours), valueIn(official));
    }
    return official;
  };

  const compareEdit = async (
    name: string,
    stored: StoredResource,
    inputs: Properties,
  ): Promise<void> => {
    const news = await check(inputs, stored.inputs);
    const official = await plugin.diff(type, stored, news);
    const changes = officialChanges(facts, stored, news);
    const answer = (isChanged: boolean, isReplaced: boolean): string => {
      if (isReplaced) return "replace";
      return isChanged ? "update" : "none";
    };
    const changed = official.getDiffsList().length + official.getDetaileddiffMap().getLength();
    const got = answer(changed > 0, official.getReplacesList().length > 0);
    const expected = answer(
      changes.length > 0,
      changes.some(({ replaces }) => replaces),
    );
    if (got !== expected) report(name, expected, got);
  };

  const compareProperty = async (path: string, own: PropertyBehavior): Promise<void> => {
    const [before, after] = valuesOf(type, facts, path, own);
    const put = (value: Value | undefined): Properties => edited(type, facts, path, value);
    const inputs = await check(put(before));
    const previewed = await plugin.previewCreation(type, inputs);
    const outputs = storedOutputs(
      schema,
      spec?.properties ?? {},
      facts.schemaVersion === undefined ? previewed : versioned(previewed, facts.schemaVersion),
    );
    const stored = { inputs, outputs };
    if (!isDeepStrictEqual(after, null)) await compareEdit(`${path} (changed)`, stored, put(after));
    if (own.isRequired !== true && neverRemoved[type]?.includes(path) !== true) {
      await compareEdit(`${path} (removed)`, stored, put(undefined));
    }
    if (Array.isArray(before) && before.length > 1) {
      const reordered = (before as readonly Value[]).toReversed();
      await compareEdit(`${path} (reordered)`, stored, put(reordered));
    }
  };

  for (const [path, own] of Object.entries(facts.properties)) {
    if (isWriteOnly(path)) continue;
    await compareProperty(path, own).catch((error: unknown) => {
      report(path, "an answer", messageOf(error));
    });
  }
  for (const key of Object.keys(spec?.inputProperties ?? {})) {
    if (ownValue(facts.properties, key) === undefined) report(key, "no input", "an input");
  }
  return [...found];
}
