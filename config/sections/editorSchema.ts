import { z } from "zod";
import { isEmptyByDefault } from "./values/cleanForm";
import type { Features } from "../model/features/feature";
import { stackSchemaOf } from "./stackSchema";
import { isList, isObject, type Json, type JsonObject, objectAt, textAt } from "../base/json";
import {
  booleans,
  numbers,
  singleEntry,
  spellingOf,
  wholeNumbers,
  words,
} from "./values/spellings";

const mapValues = (map: JsonObject, change: (value: Json, key: string) => Json): JsonObject =>
  Object.fromEntries(Object.entries(map).map(([key, value]) => [key, change(value, key)]));

/** The forms that follow from the type of a value. */
function formsOfType(schema: JsonObject, key: string): readonly JsonObject[] {
  const choices = schema["const"] === undefined ? schema["enum"] : [schema["const"]];
  if (isList(choices)) {
    return [words(Object.fromEntries(choices.map((one) => [textAt(one), one]))).forms];
  }
  const type = textAt(schema, "type");
  if (type === "integer" || type === "number") return [numbers(key).forms];
  if (type === "boolean") return [booleans.forms];
  if (type === "string") {
    return new RegExp(textAt(schema, "pattern")).test("123") ? [wholeNumbers.forms] : [];
  }
  if (type !== "array" || textAt(schema, "items", "type") === "object") return [];
  const items = withOtherForms(objectAt(schema, "items"), key);
  const isMap = objectAt(schema, "items")["oneOf"] !== undefined;
  return isMap ? [] : [{ allOf: [{ type: "string", pattern: singleEntry.source }, items] }];
}

function withOtherForms(json: Json, key: string): Json {
  if (!isObject(json)) return json;
  const { description, default: standard, otherForms = [], ...own } = json;
  const schema = mapValues(own, (below, keyword) => {
    if (keyword === "properties") return mapValues(objectAt(below), withOtherForms);
    if (["anyOf", "oneOf"].includes(keyword) && isList(below)) {
      return below.map((option) => withOtherForms(option, key));
    }
    const isSchema =
      ["items", "additionalProperties"].includes(keyword) ||
      (keyword === "propertyNames" && objectAt(below)["otherForms"] !== undefined);
    return isSchema ? withOtherForms(below, key) : below;
  });
  const forms = [...(isList(otherForms) ? otherForms : []), ...formsOfType(own, key)];
  return {
    ...(standard !== undefined && { default: standard }),
    ...(description !== undefined && { description }),
    ...(forms.length === 0 ? schema : { anyOf: [schema, ...forms] }),
  };
}

/** JSON schemas of the sections of a stack file, with all forms that `cleanForm` understands. */
export function editorSchemas(features?: Features): JsonObject {
  const json = z.toJSONSchema(stackSchemaOf(features).sections, {
    io: "input",
    unrepresentable: "any",
    override: ({ zodSchema, jsonSchema }) => {
      const schema = zodSchema as unknown as z.ZodType;
      const inner = "innerType" in schema.def ? (schema.def.innerType as z.ZodType) : schema;
      const forms = [
        spellingOf(inner)?.forms ?? [],
        isEmptyByDefault(schema) ? { type: "null" } : [],
      ].flat();
      if (forms.length > 0) jsonSchema["otherForms"] = forms;
    },
  });
  return mapValues(objectAt(json as unknown as Json, "properties"), withOtherForms);
}
