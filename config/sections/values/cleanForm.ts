import { z } from "zod";
import { resolveSchema } from "./schemaTree";
import { booleans, numbers, singleEntry, spellingOf, wholeNumbers, words } from "./spellings";
import { isRecord } from "../../../base/values";

/** Where a value is. */
interface Place {
  /** Its key, which names the unit of a number. */
  readonly key: string;
  readonly isInStackFile: boolean;
}

const isValid = (schema: z.ZodType, value: unknown): boolean => schema.safeParse(value).success;

const isEmpty = (value: unknown): boolean =>
  typeof value === "object" && value !== null && Object.keys(value).length === 0;

/** Whether a key without a value can only mean "no entries". */
export function isEmptyByDefault(schema: z.ZodType): boolean {
  if (schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault) {
    return isEmpty(schema.def.defaultValue);
  }
  if (!(schema instanceof z.ZodOptional)) return false;
  const inner = schema.unwrap();
  if (inner instanceof z.ZodArray) return isValid(schema, []);
  return inner instanceof z.ZodRecord && isValid(schema, {});
}

/** The choice that a value spells in another way, such as in capitals. */
function choiceOf(choices: readonly unknown[], value: unknown): unknown {
  const byWord = Object.fromEntries(choices.map((choice) => [String(choice), choice]));
  return words(byWord).read(value);
}

/** Undefined if the value has no other form. */
function scalarOf(schema: z.ZodType, value: unknown, key: string): unknown {
  if (schema instanceof z.ZodNumber) return numbers(key).read(value);
  if (schema instanceof z.ZodBoolean) return booleans.read(value);
  if (schema instanceof z.ZodEnum) return choiceOf(schema.options, value);
  if (schema instanceof z.ZodLiteral) return choiceOf([...schema.values], value);
  if (!(schema instanceof z.ZodString)) return undefined;
  const text = wholeNumbers.read(value);
  return isValid(schema, text) ? text : undefined;
}

function listOf({ element }: z.ZodArray, value: unknown, place: Place): unknown {
  const schema = element as z.ZodType;
  if (Array.isArray(value)) return value.map((entry) => clean(schema, entry, place));
  // One text can stand for a list of one entry.
  const isSingleEntry = typeof value === "string" && singleEntry.test(value);
  if (!isSingleEntry) return value;
  const entry = clean(schema, value, place);
  return typeof entry === "string" && isValid(schema, entry) ? [entry] : value;
}

function objectOf({ shape }: z.ZodObject, map: object, place: Place): unknown {
  const entries = Object.entries(map).flatMap(([key, value]): (readonly [string, unknown])[] => {
    // The schema reports an unknown key.
    if (!Object.hasOwn(shape, key)) return [[key, value]];
    const schema = shape[key] as z.ZodType;
    if (value === null && isEmptyByDefault(schema)) return [];
    return [[key, clean(schema, value, { ...place, key })]];
  });
  return Object.fromEntries(entries);
}

function keyOf({ keyType }: z.ZodRecord, written: string, place: Place): string {
  if (keyType instanceof z.ZodEnum) return written;
  return String(clean(keyType as z.ZodType, written, place));
}

/** An invalid entry keeps its key, so that its message has a path that is in the file. */
function recordOf(schema: z.ZodRecord, map: object, place: Place): unknown {
  const result = new Map<string, unknown>();
  for (const [writtenKey, writtenValue] of Object.entries(map)) {
    const value = clean(schema.valueType as z.ZodType, writtenValue, place);
    const key = keyOf(schema, writtenKey, place);
    const isNewKey = !Object.hasOwn(map, key) && !result.has(key);
    const isUsable = isNewKey && isValid(schema, { [key]: value });
    result.set(isUsable ? key : writtenKey, value);
  }
  return Object.fromEntries(result);
}

/**
 * The engine sorts the keys of the maps in a stack file. A map from another form gets the same order, unless
 * it has a `$(NAME)`, which finds only earlier variables.
 */
function inEngineOrder(value: unknown): unknown {
  if (!isRecord(value)) return value;
  const refersToVariable = JSON.stringify(value).includes("$(");
  if (refersToVariable) return value;
  return Object.fromEntries(
    Object.entries(value).sort(([left], [right]) => (left < right ? -1 : 1)),
  );
}

/** Reads the other spelling that a schema declares for itself, such as `NAME=value` for a map. */
function respelt(schema: z.ZodType, written: unknown, place: Place): unknown {
  const read = spellingOf(schema)?.read(written);
  const ordered = place.isInStackFile ? inEngineOrder(read) : read;
  return ordered ?? written;
}

/** The form for the first option that accepts the value. Undefined if none does. */
function optionOf(schema: z.ZodUnion, value: unknown, place: Place): unknown {
  const options = schema.options as readonly z.ZodType[];
  return options.map((option) => clean(option, value, place)).find((form) => isValid(schema, form));
}

function clean(outer: z.ZodType, written: unknown, place: Place): unknown {
  if (written === undefined || isValid(outer, written)) return written;
  const schema = resolveSchema(outer, written)?.schema;
  if (schema === undefined) return written;
  const value = respelt(schema, written, place);
  if (schema instanceof z.ZodUnion) return optionOf(schema, value, place) ?? written;
  if (schema instanceof z.ZodArray) return listOf(schema, value, place);
  if (schema instanceof z.ZodObject && isRecord(value)) return objectOf(schema, value, place);
  if (schema instanceof z.ZodRecord && isRecord(value)) return recordOf(schema, value, place);
  return scalarOf(schema, value, place.key) ?? value;
}

/**
 * Rewrites the parts of a value from the stack file that have one meaning, but not the form that the schema
 * expects: `"8080"` for a port, `2Gi` for a size. Valid parts never change.
 *
 * @param key of the value, if it is a number with a unit
 */
export const cleanForm = (schema: z.ZodType, value: unknown, key = ""): unknown =>
  clean(schema, value, { key, isInStackFile: true });

/** As `cleanForm`, for a value from TypeScript. */
export const cleanArguments = (schema: z.ZodType, value: unknown): unknown =>
  clean(schema, value, { key: "", isInStackFile: false });
