import { z } from "zod";
import { cleanForm } from "./cleanForm";
import { resolveSchema } from "./schemaTree";
import { isRecord } from "../../../base/values";

/**
 * The valid parts of a value. Invalid parts are undefined. A list keeps its length, so that an index
 * refers to the same entry as in the stack file.
 */
export type ValidParts<T> = T extends readonly (infer Entry)[]
  ? readonly (ValidParts<Entry> | undefined)[]
  : T extends object
    ? { readonly [K in keyof T]?: ValidParts<T[K]> | undefined }
    : T;

function partsOf(schema: z.ZodType, input: unknown): unknown {
  const parsed = schema.safeParse(input);
  if (parsed.success) return parsed.data;
  const node = resolveSchema(schema, input);
  if (node === undefined) return undefined;
  const { schema: resolved, value } = node;
  if (resolved instanceof z.ZodArray && Array.isArray(value)) {
    return value.map((entry) => partsOf(resolved.element as z.ZodType, entry));
  }
  if (!isRecord(value)) return undefined;
  if (resolved instanceof z.ZodObject) {
    const fields = Object.entries<z.ZodType>(resolved.shape);
    return Object.fromEntries(fields.map(([key, field]) => [key, partsOf(field, value[key])]));
  }
  if (resolved instanceof z.ZodRecord) {
    const entry = resolved.valueType as z.ZodType;
    return Object.fromEntries(
      Object.entries(value).map(([key, part]) => [key, partsOf(entry, part)]),
    );
  }
  return undefined;
}

/** Parses the valid parts of a value with their defaults, so that an invalid key hides no other problem. */
export function validParts<Schema extends z.ZodType>(
  schema: Schema,
  value: unknown,
): ValidParts<z.output<Schema>> {
  return partsOf(schema, cleanForm(schema, value)) as ValidParts<z.output<Schema>>;
}
