import { z } from "zod";
import type { Features } from "../../platform/plans/feature";
import { stackSchemaOf } from "../../platform/settings/schema";
import { type JsonObject, isList, isObject, objectAt, textAt } from "../../base/json";

/** JSON schema of all sections of a stack file, with defaults and descriptions. */
export const stackJsonSchema = (features: Features): JsonObject =>
  z.toJSONSchema(stackSchemaOf(features).sections, {
    io: "input",
    unrepresentable: "any",
  }) as unknown as JsonObject;

/** The same, by section. */
export const sectionSchemas = (features: Features): JsonObject =>
  objectAt(stackJsonSchema(features), "properties");

/** One key of a section. */
export interface KeyRow {
  readonly path: string;
  readonly schema: JsonObject;
  readonly isRequired: boolean;
  /** The variants that have this key, such as `site: vps`. Undefined if all have it, or if its map states them. */
  readonly condition?: string;
}

/** The variants of a map that is selected by one of its keys. */
export const variantsOf = (schema: JsonObject): readonly JsonObject[] => {
  const variants = schema["oneOf"] ?? schema["anyOf"];
  return isList(variants) ? variants.filter(isObject) : [];
};

/** The key that selects a variant, with its value. */
const selectorOf = (variant: JsonObject) =>
  Object.entries(objectAt(variant, "properties")).find(
    ([key, below]) =>
      isObject(below) && below["const"] !== undefined && [variant["required"]].flat().includes(key),
  );

/** The key that selects between variants, with all its values. */
function selectorRows(path: string, schema: JsonObject): readonly KeyRow[] {
  const selectors = variantsOf(schema)
    .map(selectorOf)
    .filter((selector) => selector !== undefined);
  const [name] = selectors[0] ?? [];
  if (name === undefined) return [];
  const values = selectors.map(([, value]) => textAt(value, "const"));
  const description = `Selects the keys marked \`(${name}: …)\`.`;
  return [{ path: `${path}${name}`, schema: { enum: values, description }, isRequired: true }];
}

/** All keys below a schema. A map comes before its keys. */
export function rowsBelow(path: string, schema: JsonObject): readonly KeyRow[] {
  const required = isList(schema["required"]) ? schema["required"] : [];
  const own = Object.entries(objectAt(schema, "properties")).flatMap(([key, below]): KeyRow[] => {
    if (!isObject(below) || key === selectorOf(schema)?.[0]) return [];
    const row = { path: `${path}${key}`, schema: below, isRequired: required.includes(key) };
    return [row, ...rowsBelow(`${row.path}.`, below)];
  });
  const items = schema["items"];
  const inList = isObject(items) ? rowsBelow(`${path.replace(/\.$/, "")}[].`, items) : [];
  return [...own, ...inList, ...selectorRows(path, schema), ...variantRows(path, schema)];
}

/** The keys of all variants. Variants share a row if they define its key in the same way. */
function variantRows(path: string, schema: JsonObject): readonly KeyRow[] {
  // The short forms of a key, such as `database: postgres`, have no keys.
  const variants = variantsOf(schema).filter(
    (variant) => !("const" in variant || "enum" in variant),
  );
  const rows = new Map<string, { row: KeyRow; conditions: readonly string[] }>();
  for (const variant of variants) {
    const [, value] = selectorOf(variant) ?? [];
    for (const row of rowsBelow(path, variant)) {
      const key = JSON.stringify(row);
      const earlier = rows.get(key)?.conditions ?? [];
      rows.set(key, { row, conditions: [...earlier, textAt(value, "const")] });
    }
  }
  const maps = variants.filter((variant) => "properties" in variant);
  const [selector] = maps.map(selectorOf).find((candidate) => candidate !== undefined) ?? [];
  return [...rows.values()].map(({ row, conditions }) => {
    if (conditions.length === maps.length) return row;
    // Without a selector, as in `subscribe`, another key can take the place of this one.
    if (selector === undefined) return { ...row, isRequired: false };
    const isInMap = row.path.slice(path.length).includes(".");
    return isInMap ? row : { ...row, condition: `${selector}: ${conditions.join(" or ")}` };
  });
}

/** The path of a section's key in `changeRules`. */
export const fullPath = (section: string, { path }: KeyRow): string =>
  path.startsWith("[]") ? `${section}${path}` : `${section}.${path}`;
