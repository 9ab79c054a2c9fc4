import { z } from "zod";
import { isEmptyByDefault } from "../../config/sections/values/cleanForm";
import type { Features } from "../plans/feature";
import { stackSchemaOf } from "../settings/schema";
import { isList, isObject, type Json, type JsonObject, objectAt, textAt } from "../../base/json";
import {
  booleans,
  numbers,
  singleEntry,
  spellingOf,
  wholeNumbers,
  words,
} from "../../config/sections/values/spellings";

const mapValues = (map: JsonObject, change: (value: Json, key: string) => Json): JsonObject =>
  Object.fromEntries(Object.entries(map).map(([key, value]) => [key, change(value, key)]));

/*
 * An editor must accept each form that `cleanForm` understands. The conversion from Zod notes the forms that a
 * schema declares in the keyword `otherForms`. `withOtherForms` turns them into alternatives, and adds those of the type.
 */

function choiceForms(choices: readonly Json[]): JsonObject {
  const byWord = Object.fromEntries(choices.map((choice) => [textAt(choice), choice]));
  return words(byWord).forms;
}

/** A text that can consist of digits may be written as a number. */
function textForms(schema: JsonObject): readonly JsonObject[] {
  const acceptsDigits = new RegExp(textAt(schema, "pattern")).test("123");
  return acceptsDigits ? [wholeNumbers.forms] : [];
}

/** One text can stand for a list of one entry. */
function listForms(schema: JsonObject, key: string): readonly JsonObject[] {
  const items = objectAt(schema, "items");
  const holdsMaps = items["type"] === "object" || items["oneOf"] !== undefined;
  if (holdsMaps) return [];
  return [{ allOf: [{ type: "string", pattern: singleEntry.source }, withOtherForms(items, key)] }];
}

/** The forms that follow from the type of a value. */
function formsOfType(schema: JsonObject, key: string): readonly JsonObject[] {
  const choices = schema["const"] === undefined ? schema["enum"] : [schema["const"]];
  if (isList(choices)) return [choiceForms(choices)];
  switch (textAt(schema, "type")) {
    case "integer":
    case "number":
      return [numbers(key).forms];
    case "boolean":
      return [booleans.forms];
    case "string":
      return textForms(schema);
    case "array":
      return listForms(schema, key);
    default:
      return [];
  }
}

/** Adds the other forms to the schemas in the value of one keyword. */
function withFormsBelow(keyword: string, value: Json, key: string): Json {
  switch (keyword) {
    case "properties":
      return mapValues(objectAt(value), withOtherForms);
    case "anyOf":
    case "oneOf":
      return isList(value) ? value.map((option) => withOtherForms(option, key)) : value;
    case "items":
    case "additionalProperties":
      return withOtherForms(value, key);
    case "propertyNames":
      // A key is always a text, so the forms of its type alone add nothing.
      return objectAt(value)["otherForms"] === undefined ? value : withOtherForms(value, key);
    default:
      return value;
  }
}

/** @param key of the value, which names the unit of a number */
function withOtherForms(json: Json, key: string): Json {
  if (!isObject(json)) return json;
  const { description, default: defaultValue, otherForms = [], ...own } = json;
  const schema = mapValues(own, (value, keyword) => withFormsBelow(keyword, value, key));
  const declaredForms = isList(otherForms) ? otherForms : [];
  const forms = [...declaredForms, ...formsOfType(own, key)];

  // The annotations apply to all forms, so they stay outside the alternatives.
  const annotations: Record<string, Json> = {};
  if (defaultValue !== undefined) annotations["default"] = defaultValue;
  if (description !== undefined) annotations["description"] = description;
  if (forms.length === 0) return { ...annotations, ...schema };
  return { ...annotations, anyOf: [schema, ...forms] };
}

function declaredFormsOf(schema: z.ZodType): readonly JsonObject[] {
  const inner = "innerType" in schema.def ? (schema.def.innerType as z.ZodType) : schema;
  const spelling = spellingOf(inner);
  const forms: JsonObject[] = [];
  if (spelling !== undefined) forms.push(spelling.forms);
  if (isEmptyByDefault(schema)) forms.push({ type: "null" });
  return forms;
}

/** JSON schemas of the sections of a stack file, with all forms that `cleanForm` understands. */
export function editorSchemas(features?: Features): JsonObject {
  const json = z.toJSONSchema(stackSchemaOf(features).sections, {
    io: "input",
    unrepresentable: "any",
    override: ({ zodSchema, jsonSchema }) => {
      const forms = declaredFormsOf(zodSchema as unknown as z.ZodType);
      if (forms.length > 0) jsonSchema["otherForms"] = forms;
    },
  });
  return mapValues(objectAt(json as unknown as Json, "properties"), withOtherForms);
}
