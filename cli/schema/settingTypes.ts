import { isList, isObject, type Json, type JsonObject, objectAt, textAt } from "../../base/json";
import type { Features } from "../../platform/plans/feature";
import { stackSchemaOf } from "../../platform/settings/schema";
import { stackJsonSchema, variantsOf } from "./keyRows";

/* The settings as TypeScript types. Zod's own types have no comments, so an editor cannot explain them. */

/** The name of each map with fixed keys, by its members. Maps with the same members share a type. */
type MapTypes = Map<string, string>;

const pascalCase = (text: string): string =>
  text.replaceAll(/(?:^|\W+)(\w)/g, (_match, letter: string) => letter.toUpperCase());

/** An empty map stands for the defaults of its keys, which have their own comments. */
function commentOf(schema: JsonObject): string {
  const description = textAt(schema, "description");
  const value = "default" in schema ? JSON.stringify(schema["default"]) : undefined;
  const isStated = value !== undefined && !(value === "{}" && "properties" in schema);
  const text = isStated ? `${description} @default ${value}` : description;
  // A schedule can have the characters that end a comment.
  return `  /** ${text.replaceAll("*/", "*\\/")} */\n`;
}

function mapTypeOf(schema: JsonObject, name: string, mapTypes: MapTypes): string {
  const required = [schema["required"]].flat();
  const members = Object.entries(objectAt(schema, "properties"))
    .map(([key, below]) => {
      const type = typeOf(below, name + pascalCase(key), mapTypes);
      const member = required.includes(key) ? `${key}: ${type}` : `${key}?: ${type} | undefined`;
      return `${commentOf(objectAt(below))}  readonly ${member};\n`;
    })
    .join("");
  if (!mapTypes.has(members)) mapTypes.set(members, name);
  return mapTypes.get(members) ?? name;
}

/** The value of the key that selects a variant, or else its first key. */
function variantName(variant: JsonObject): string {
  const properties = Object.entries(objectAt(variant, "properties"));
  const [key = "", selector] = properties.find(([, below]) => textAt(below, "const")) ?? [];
  return pascalCase(textAt(selector, "const") || key || (properties[0]?.[0] ?? ""));
}

function unionOf(variants: readonly JsonObject[], name: string, mapTypes: MapTypes): string {
  const hasSeveralMaps = variants.filter((variant) => "properties" in variant).length > 1;
  const types = variants.map((variant) =>
    typeOf(variant, hasSeveralMaps ? name + variantName(variant) : name, mapTypes),
  );
  const isCovered = (type: string): boolean => /^"[^"]*"$/.test(type) && types.includes("string");
  return [...new Set(types)].filter((type) => !isCovered(type)).join(" | ");
}

/** @param name of the type, if the schema is a map with fixed keys */
function typeOf(schema: Json | undefined, name: string, mapTypes: MapTypes): string {
  if (!isObject(schema)) return "unknown";
  const choices = "const" in schema ? [schema["const"]] : schema["enum"];
  if (isList(choices)) return choices.map((choice) => JSON.stringify(choice)).join(" | ");
  const variants = variantsOf(schema);
  if (variants.length > 0) return unionOf(variants, name, mapTypes);
  const { type = "unknown" } = schema;
  switch (type) {
    case "object": {
      if (Object.keys(objectAt(schema, "properties")).length > 0) {
        return mapTypeOf(schema, name, mapTypes);
      }
      const values = schema["additionalProperties"];
      const value = values === false ? "never" : typeOf(values, `${name}Value`, mapTypes);
      // A map with a list of possible keys, such as the charts, need not have each of them.
      const isPartial = "enum" in objectAt(schema, "propertyNames");
      return `Readonly<Record<string, ${value}${isPartial ? " | undefined" : ""}>>`;
    }
    case "array": {
      const entry = typeOf(schema["items"], `${name}Entry`, mapTypes);
      return /^\w+$/.test(entry) ? `readonly ${entry}[]` : `readonly (${entry})[]`;
    }
    default:
      return [type]
        .flat()
        .map((one) => textAt(one))
        .join(" | ")
        .replace("integer", "number");
  }
}

const secretMembers = (features: Features): string =>
  stackSchemaOf(features)
    .secrets.map(({ key, description }) => {
      const source = `Default: \`hybrid:${key}\` of the stack's configuration.`;
      const comment = commentOf({ description: `${description} ${source}` });
      return `${comment}  readonly ${key}?: Value | undefined;\n`;
    })
    .join("");

/** The text of config/writtenSettings.ts. */
export function settingTypes(features: Features): string {
  const stack = stackJsonSchema(features);
  // The policy pack starts before the program, so it reads its section from the stack's configuration.
  const { policy: _, ...sections } = objectAt(stack, "properties");
  const mapTypes: MapTypes = new Map();
  mapTypeOf({ ...stack, properties: sections }, "", mapTypes);
  const declarations = [...mapTypes].map(([members, name]) =>
    name === ""
      ? `/** The sections of a stack file, without the prefix \`hybrid:\`. */\nexport type ClusterSettings = {\n${members}};\n`
      : `export type ${name} = {\n${members}};\n`,
  );
  return [
    "/* Written by `make schema` from the schemas of the sections. Do not edit. */\n",
    "/* oxlint-disable typescript/consistent-type-definitions -- An interface is not assignable to a Record. */\n",
    ...declarations,
    `/** The secrets of a stack file, without the prefix \`hybrid:\`. */\nexport interface WrittenSecrets<Value> {\n${secretMembers(features)}}\n`,
  ].join("\n");
}
