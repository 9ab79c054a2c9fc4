import type { OutputInstance } from "@pulumi/pulumi";

type Plain<Input> = Exclude<Input, Promise<unknown> | OutputInstance<unknown> | undefined>;

/** The paths in a value that its schema lacks, or has with another type. */
type Faults<Value, Schema, Path extends string> = unknown extends Schema
  ? never
  : Value extends readonly (infer Item)[]
    ? [Schema] extends [readonly (infer Expected)[]]
      ? Faults<Item, Plain<Expected>, `${Path}[]`>
      : Path
    : Value extends object
      ? {
          [Key in keyof Value & string]: Key extends keyof Schema
            ? Faults<Awaited<Value[Key]>, Plain<Schema[Key]>, `${Path}.${Key}`>
            : [Value[Key]] extends [never]
              ? never
              : `${Path}.${Key}`;
        }[keyof Value & string]
      : Value extends Schema | undefined
        ? never
        : Path;

/** Rejects an invalid field by its path. The compiler's own check misses those in variables and spreads. */
export type ValidFields<Value, Schema> = [Faults<Value, Schema, "">] extends [never]
  ? unknown
  : { readonly invalidField: Faults<Value, Schema, ""> };

/** Some fields of a schema as plain data, for a parameter that holds a part of an object. */
export type Part<Schema> = PlainPart<Plain<Schema>>;

type PlainPart<Schema> = Schema extends readonly (infer Item)[]
  ? readonly Part<Item>[]
  : Schema extends object
    ? { readonly [Key in keyof Schema]?: Part<Schema[Key]> | undefined }
    : Schema;
