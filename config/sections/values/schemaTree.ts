import { z } from "zod";
import { nearest } from "../../../base/nearest";
import { isRecord } from "../../../base/values";

type Union = z.ZodDiscriminatedUnion<z.ZodObject[]>;

/** A value, and the schema that validates it. */
interface SchemaNode {
  readonly schema: z.ZodType;
  readonly value: unknown;
}

/** The schema inside `default()`, `prefault()` and `optional()`. */
function unwrapSchema(schema: z.ZodType): z.ZodType {
  return schema instanceof z.ZodDefault ||
    schema instanceof z.ZodPrefault ||
    schema instanceof z.ZodOptional
    ? unwrapSchema(schema.unwrap() as z.ZodType)
    : schema;
}

/**
 * The union option for a value. A misspelt discriminator is corrected. If it is missing or unknown, the
 * option that knows the most keys of the value is returned.
 */
function unionOption(union: Union, value: unknown): SchemaNode | undefined {
  if (!isRecord(value)) return undefined;
  const key = union.def.discriminator;
  const options = new Map(
    union.options.map((option) => [String((option.shape[key] as z.ZodLiteral).value), option]),
  );
  const found = String(value[key]);
  const exact = options.get(found);
  if (exact !== undefined) return { schema: exact, value };
  const meant = nearest(found, [...options.keys()]);
  const misspelt = meant === undefined ? undefined : options.get(meant);
  if (misspelt !== undefined) return { schema: misspelt, value: { ...value, [key]: meant } };
  const knownCount = (option: z.ZodObject): number =>
    Object.keys(value).filter((name) => name !== key && name in option.shape).length;
  const [best, second] = union.options.toSorted((a, b) => knownCount(b) - knownCount(a));
  if (best === undefined || knownCount(best) === (second ? knownCount(second) : 0))
    return undefined;
  return { schema: best, value };
}

/** The schema that validates a value, without wrappers and unions. */
export function resolveSchema(schema: z.ZodType, value: unknown): SchemaNode | undefined {
  const inner = unwrapSchema(schema);
  if (inner instanceof z.ZodDiscriminatedUnion) return unionOption(inner as Union, value);
  // A key such as `database` has words as its short forms, and one map.
  const options = inner instanceof z.ZodUnion && isRecord(value) ? inner.options : [];
  const maps = options.filter(
    (option) => !(option instanceof z.ZodLiteral || option instanceof z.ZodEnum),
  );
  return { schema: maps.length === 1 ? (maps[0] as z.ZodType) : inner, value };
}

/** The schema of one entry of a list or a map. */
function childOf(schema: z.ZodType, key: PropertyKey): z.ZodType | undefined {
  if (schema instanceof z.ZodArray) return schema.element as z.ZodType;
  if (schema instanceof z.ZodRecord) return schema.valueType as z.ZodType;
  if (!(schema instanceof z.ZodObject)) return undefined;
  return (schema.shape as Readonly<Record<PropertyKey, z.ZodType | undefined>>)[key];
}

/** The schema at a path, which may be a union, and the value. */
function unresolvedAt(
  schema: z.ZodType,
  value: unknown,
  path: readonly PropertyKey[],
): SchemaNode | undefined {
  const [next, ...rest] = path;
  if (next === undefined) return { schema: unwrapSchema(schema), value };
  const node = resolveSchema(schema, value);
  if (node === undefined) return undefined;
  const below = (node.value as Readonly<Record<PropertyKey, unknown>> | undefined)?.[next];
  const child = childOf(node.schema, next);
  return child === undefined ? undefined : unresolvedAt(child, below, rest);
}

/** The schema that validates the value at a path, without unions, and the value. */
export function schemaAt(
  schema: z.ZodType,
  value: unknown,
  path: readonly PropertyKey[],
): SchemaNode | undefined {
  const node = unresolvedAt(schema, value, path);
  return node && resolveSchema(node.schema, node.value);
}

/** The keys that the map at a path may have; none if it may have any. */
export function knownKeys(
  schema: z.ZodType,
  value: unknown,
  path: readonly PropertyKey[],
): readonly string[] {
  const node = unresolvedAt(schema, value, path);
  const found = node && resolveSchema(node.schema, node.value)?.schema;
  if (found === undefined && node?.schema instanceof z.ZodDiscriminatedUnion) {
    const { options } = node.schema as Union;
    return [...new Set(options.flatMap((option) => Object.keys(option.shape)))];
  }
  if (found instanceof z.ZodRecord && found.keyType instanceof z.ZodEnum) {
    return found.keyType.options.map(String);
  }
  return found instanceof z.ZodObject ? Object.keys(found.shape) : [];
}
