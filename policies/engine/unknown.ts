import * as policySdk from "@pulumi/policy/proxy";
import { unknownValue } from "../../base/pulumi/engineValues";

/** A value that a rule needs and a preview does not know. */
export interface MissingValue {
  /** The resource; absent where `what` names it. */
  readonly resource?: string | undefined;
  /** Path of the property, such as `.spec.replicas`, or a description. */
  readonly what: string;
}

/** Error that the SDK throws when a rule reads an unknown value. */
interface UnknownValue extends Error {
  readonly unknownTypeSentinel: string;
  /** Path of the property. */
  readonly props: readonly string[];
  /** All missing values, where the rule needs several. */
  missing?: readonly MissingValue[];
}

// The SDK declares no types for these. Its main module would load all of Pulumi into the plan guard.
const { UnknownValueError, unknownCheckingProxy } = policySdk as unknown as {
  readonly UnknownValueError: new (sentinel: string, path: readonly string[]) => UnknownValue;
  readonly unknownCheckingProxy: (properties: object) => object;
};

/** Makes each read of an unknown property throw. */
export const throwingOnUnknown = unknownCheckingProxy;

/** Missing values of an error; undefined for any other error. */
export function missingIn(error: unknown): readonly MissingValue[] | undefined {
  if (!(error instanceof UnknownValueError)) return undefined;
  return error.missing ?? [{ what: `.${error.props.join(".")}` }];
}

function uncheckedBecause(
  statements: readonly string[],
  missing: readonly MissingValue[],
): UnknownValue {
  const error = new UnknownValueError(unknownValue, []);
  error.message = statements.join("; ");
  error.missing = missing;
  return error;
}

/** Creates the error for something that a rule could not check. */
export function unchecked(statements: readonly string[]): Error {
  return uncheckedBecause(
    statements,
    statements.map((what) => ({ what })),
  );
}

/** The result of `read` in a wrapper object; undefined if it reads an unknown value. */
export function known<T>(read: () => T): { readonly value: T } | undefined {
  try {
    return { value: read() };
  } catch (error) {
    if (missingIn(error) === undefined) throw error;
    return undefined;
  }
}

/**
 * Runs independent checks. An unknown value ends only the check that reads it.
 *
 * @throws the error of the SDK, with all missing values
 */
export function collectUnknowns(checks: Iterable<() => void>): void {
  const statements = new Set<string>();
  const all: MissingValue[] = [];
  for (const check of checks) {
    try {
      check();
    } catch (error) {
      const missing = missingIn(error);
      if (missing === undefined) throw error;
      statements.add((error as UnknownValue).message);
      all.push(...missing);
    }
  }
  if (statements.size > 0) throw uncheckedBecause([...statements], all);
}

/** Runs one check on each item, as `collectUnknowns` runs several. */
export function checkEach<Item>(items: readonly Item[], check: (item: Item) => void): void {
  collectUnknowns(
    items.map((item) => () => {
      check(item);
    }),
  );
}

/** Adds the name of the resource to errors about unknown properties. The SDK only has their path. */
export function namingUnknowns<T>(properties: T, resource: string): T {
  // A proxy must return the methods of lists unchanged.
  if (typeof properties !== "object" || properties === null) return properties;
  return new Proxy(properties, {
    get: (target, key): unknown => {
      try {
        return namingUnknowns<unknown>(Reflect.get(target, key), resource);
      } catch (error) {
        const missing = missingIn(error);
        if (missing !== undefined) {
          (error as UnknownValue).missing = missing.map(({ what }) => ({ resource, what }));
        }
        throw error;
      }
    },
  });
}
