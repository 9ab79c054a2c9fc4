import { isDeepStrictEqual } from "node:util";
import { isList, isObject, type Json, type JsonObject, objectsAt } from "../../base/json";
import { ownValue } from "../../base/values";
import type { ApiObject } from "./apiObject";

/** Metadata that changes without a change of what the program requested. */
const bookkeeping = ["resourceVersion", "generation"];
/** Metadata that only the API server sets. */
const assigned = ["uid", "creationTimestamp", "managedFields", ...bookkeeping];

function without(object: ApiObject, keys: readonly string[]): JsonObject {
  const metadata = Object.entries(object.metadata).filter(([key]) => !keys.includes(key));
  return { ...object, metadata: Object.fromEntries(metadata) };
}

/** An object as the Pulumi state has it. The fields of each manager are left out, because they double its size. */
export function asOutputs(object: ApiObject): JsonObject {
  const managedFields = objectsAt(object, "metadata", "managedFields").map(
    ({ fieldsV1: _fields, ...entry }) => entry,
  );
  const metadata = { ...object.metadata, managedFields };
  return without({ ...object, metadata }, bookkeeping);
}

/** An object as a program would write it, for an import. */
export const asInputs = (object: ApiObject): JsonObject => without(object, assigned);

/** Adds `stringData` to a Secret, which the API server returns only as `data`. */
export function withStringData(object: ApiObject, inputs: JsonObject): ApiObject {
  const { data } = object;
  const given = inputs["stringData"];
  if (!isObject(given) || !isObject(data)) return object;
  const texts = Object.keys(given).flatMap((key) => {
    const value = ownValue(data, key);
    return typeof value === "string" ? [[key, Buffer.from(value, "base64").toString()]] : [];
  });
  return { ...object, stringData: Object.fromEntries(texts) as JsonObject };
}

/**
 * The live object, with the spelling of the inputs where both mean the same: `1024Mi` and `1Gi`.
 *
 * @param applied the result if the inputs were applied again
 */
export function withInputSpelling(inputs: Json, applied: Json | undefined, live: Json): Json {
  if (isObject(inputs) && isObject(live)) {
    const below = isObject(applied) ? applied : {};
    const entries = Object.entries(live).map(([key, value]): [string, Json] => {
      const given = ownValue(inputs, key);
      return [
        key,
        given === undefined ? value : withInputSpelling(given, ownValue(below, key), value),
      ];
    });
    return Object.fromEntries(entries);
  }
  if (isList(inputs) && isList(live)) {
    const below = isList(applied) ? applied : [];
    return live.map((item, index) => {
      const given = inputs[index];
      return given === undefined ? item : withInputSpelling(given, below[index], item);
    });
  }
  return isDeepStrictEqual(applied, live) ? inputs : live;
}
