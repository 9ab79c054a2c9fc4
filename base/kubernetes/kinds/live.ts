import type { types } from "@pulumi/kubernetes";
import type { Json } from "../../json";

/**
 * An object as the API server returns it. Every field is optional: the server omits empty values, and a controller
 * may not have written its status yet. A misspelt field does not compile.
 */
export type Live<Schema> = unknown extends Schema
  ? Json
  : Schema extends readonly (infer Item)[]
    ? readonly Live<Item>[]
    : Schema extends object
      ? LiveFields<Schema>
      : Schema;

/** A map, such as the labels, has no fixed keys that could be optional. */
type LiveFields<Schema> = string extends keyof Schema
  ? Readonly<Record<string, Live<Schema[keyof Schema]>>>
  : { readonly [Key in keyof Schema]?: Live<NonNullable<Schema[Key]>> };

/** The usual condition in the status of an object. */
export type Condition = Live<types.output.meta.v1.Condition>;

/** An object of a custom kind. Its declaration lists only the fields that we read. */
export type CustomObject<Fields> = Live<
  { apiVersion: string; kind: string; metadata: types.output.meta.v1.ObjectMeta } & Fields
>;

/** An object of any kind, of which only the metadata is read. */
export type KubernetesObject = CustomObject<unknown>;

/** An object of any kind, of which only the metadata and the conditions are read. */
export type ObjectWithConditions = CustomObject<{ status: { conditions: Condition[] } }>;
