import { secretSignature, signatureKey, unknownValue } from "../../base/pulumi/engineValues";
import { isRecord, ownValue } from "../../base/values";

/** A property value in the engine's wire format: JSON, with special objects for secrets and outputs. */
export type Value = null | boolean | number | string | readonly Value[] | Properties;
export interface Properties {
  readonly [property: string]: Value;
}

// Constants of the engine's wire format.
const outputSignature = "d0e6a833031e9bbcd3f4e8bde6ca49a4";
/** Placeholders for unknown values, one for each type. */
const unknownPlaceholders: ReadonlySet<unknown> = new Set([
  unknownValue,
  "1c4a061d-8072-4f0a-a4cb-0ff528b18fe7",
  "3eeb2bf0-c639-47a8-9e75-3b44932eb421",
  "6a19a0b0-7e62-4c92-b797-7f8e31da9cc2",
  "030794c1-ac77-496b-92df-f27374a8bd58",
  "e48ece36-62e2-4504-bad9-02848725956a",
  "dd056dcd-154b-4c76-9bd3-c8f88648b5ff",
]);

export const isProperties = (value: Value | undefined): value is Properties => isRecord(value);

const isSecret = (value: Value): boolean =>
  isProperties(value) && value[signatureKey] === secretSignature;

/** Whether an object wraps a secret or an output. */
export const isEnvelope = (value: Properties): boolean => signatureKey in value;

/** Marks a value as secret, so that the engine encrypts it in the state. */
export const secret = (value: Value): Value =>
  isSecret(value) ? value : { [signatureKey]: secretSignature, value };

/** The value without secret and output wrappers. Unknown values stay unknown. */
export function reveal(value: Value): Value {
  if (Array.isArray(value)) return value.map((item: Value) => reveal(item));
  if (!isProperties(value)) return value;
  switch (value[signatureKey]) {
    case secretSignature:
      return reveal(value["value"] ?? null);
    case outputSignature:
      return reveal(value["value"] ?? unknownValue);
    default:
      return revealAll(value);
  }
}

export const revealAll = (properties: Properties): Properties =>
  Object.fromEntries(Object.entries(properties).map(([key, value]) => [key, reveal(value)]));

/** Whether a value or a part of it is unknown during a preview. */
export function containsUnknown(value: Value): boolean {
  const plain = reveal(value);
  if (typeof plain === "object" && plain !== null)
    return Object.values(plain).some(containsUnknown);
  return unknownPlaceholders.has(plain);
}

/** Merges properties recursively. Lists are merged item by item if they have the same length. */
export const merged = (below: Properties, above: Properties): Properties => ({
  ...below,
  ...Object.fromEntries(
    Object.entries(above).map(([key, value]) => [key, mergedValue(ownValue(below, key), value)]),
  ),
});

function mergedValue(below: Value | undefined, above: Value): Value {
  if (isProperties(below) && isProperties(above)) {
    return isEnvelope(below) || isEnvelope(above) ? above : merged(below, above);
  }
  if (Array.isArray(below) && Array.isArray(above) && below.length === above.length) {
    const under = below as readonly Value[];
    return above.map((item: Value, index) => mergedValue(under[index], item));
  }
  return above;
}

/** Marks these properties as secret if they exist. */
export function markSecrets(properties: Properties, names: readonly string[]): Properties {
  const marked = names.flatMap((name): (readonly [string, Value])[] => {
    const value = properties[name];
    return value === undefined ? [] : [[name, secret(value)]];
  });
  return { ...properties, ...Object.fromEntries(marked) };
}

/** Makes each list with a secret a secret as a whole, as the official plugins do with their inputs. */
export const withSecretLists = (properties: Properties): Properties =>
  Object.fromEntries(
    Object.entries(properties).map(([key, value]) => {
      if (isProperties(value)) return [key, isEnvelope(value) ? value : withSecretLists(value)];
      return [key, secretTexts(value).length > 0 ? secret(reveal(value)) : value];
    }),
  );

/** All strings in a value that are marked as secret. */
export function secretTexts(value: Value, isInsideSecret = false): string[] {
  if (typeof value === "string") return isInsideSecret && value !== "" ? [value] : [];
  if (Array.isArray(value))
    return value.flatMap((item: Value) => secretTexts(item, isInsideSecret));
  if (!isProperties(value)) return [];
  const inside = isInsideSecret || isSecret(value);
  return Object.entries(value)
    .filter(([key]) => key !== signatureKey)
    .flatMap(([, item]) => secretTexts(item, inside));
}

/** A copy with the value at a path. Missing parent objects are created. */
export function withValue(
  properties: Properties,
  path: readonly string[],
  value: Value,
): Properties {
  const [key = "", ...rest] = path;
  if (rest.length === 0) return { ...properties, [key]: value };
  const below = properties[key] ?? {};
  return isProperties(below) ? { ...properties, [key]: withValue(below, rest, value) } : properties;
}
