import { z } from "zod";
import { resolveSchema } from "./schemaTree";
import { booleans, numbers, singleEntry, spellingOf, wholeNumbers, words } from "./spellings";
import { isRecord } from "../../base/values";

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
  const inner = schema instanceof z.ZodOptional ? schema.unwrap() : undefined;
  return (
    (inner instanceof z.ZodRecord || inner instanceof z.ZodArray) &&
    isValid(schema, inner instanceof z.ZodArray ? [] : {})
  );
}

function scalarOf(schema: z.ZodType, value: unknown, key: string): unknown {
  if (schema instanceof z.ZodNumber) return numbers(key).read(value);
  if (schema instanceof z.ZodBoolean) return booleans.read(value);
  if (schema instanceof z.ZodString) {
    const text = wholeNumbers.read(value);
    return isValid(schema, text) ? text : undefined;
  }
  if (!(schema instanceof z.ZodEnum || schema instanceof z.ZodLiteral)) return undefined;
  const options = schema instanceof z.ZodEnum ? schema.options : [...schema.values];
  return words(Object.fromEntries(options.map((one) => [String(one), one]))).read(value);
}

function listOf({ element }: z.ZodArray, value: unknown, place: Place): unknown {
  const schema = element as z.ZodType;
  if (Array.isArray(value)) return value.map((entry) => clean(schema, entry, place));
  if (typeof value !== "string" || !singleEntry.test(value)) return value;
  const entry = clean(schema, value, place);
  return typeof entry === "string" && isValid(schema, entry) ? [entry] : value;
}

function objectOf({ shape }: z.ZodObject, map: object, place: Place): unknown {
  const entries = Object.entries(map).flatMap(([key, value]): (readonly [string, unknown])[] => {
    if (!Object.hasOwn(shape, key)) return [[key, value]];
    const schema = shape[key] as z.ZodType;
    if (value === null && isEmptyByDefault(schema)) return [];
    return [[key, clean(schema, value, { ...place, key })]];
  });
  return Object.fromEntries(entries);
}

/** An invalid entry keeps its key, so that its message has a path that is in the file. */
function recordOf(schema: z.ZodRecord, map: object, place: Place): unknown {
  const result = new Map<string, unknown>();
  for (const [written, below] of Object.entries(map)) {
    const value = clean(schema.valueType as z.ZodType, below, place);
    const key =
      schema.keyType instanceof z.ZodEnum
        ? written
        : String(clean(schema.keyType as z.ZodType, written, place));
    const isUsable =
      key !== written &&
      !Object.hasOwn(map, key) &&
      !result.has(key) &&
      isValid(schema, { [key]: value });
    result.set(isUsable ? key : written, value);
  }
  return Object.fromEntries(result);
}

/**
 * The engine sorts the keys of the maps in a stack file. A map from another form gets the same order, unless
 * it has a `$(NAME)`, which finds only earlier variables.
 */
const sorted = (value: unknown): unknown =>
  isRecord(value) && !JSON.stringify(value).includes("$(")
    ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
    : value;

function clean(outer: z.ZodType, written: unknown, place: Place): unknown {
  if (written === undefined || isValid(outer, written)) return written;
  const schema = resolveSchema(outer, written)?.schema;
  if (schema === undefined) return written;
  const read = spellingOf(schema)?.read(written);
  const value = (place.isInStackFile ? sorted(read) : read) ?? written;
  if (schema instanceof z.ZodUnion) {
    const options = schema.options as readonly z.ZodType[];
    const forms = options.map((option) => clean(option, value, place));
    return forms.find((form) => isValid(schema, form)) ?? written;
  }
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
