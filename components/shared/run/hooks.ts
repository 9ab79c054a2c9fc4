import { AsyncLocalStorage } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import { worded, wordedError } from "../../../config/problems/wording";

/* The SDK calls the hooks of an inline program outside of its run, where they would find no stack and no state. */

function inRun<Args, Result>(callback: (args: Args) => Result): (args: Args) => Result {
  const rethrow = (error: unknown): never => {
    throw wordedError(error);
  };
  return AsyncLocalStorage.bind((args: Args) => {
    try {
      const result = callback(args);
      return result instanceof Promise ? (result.catch(rethrow) as Result) : result;
    } catch (error) {
      return rethrow(error);
    }
  });
}

/** Internal fields of an Output, which the SDK's types do not declare. */
interface Resolvable {
  readonly isKnown: Promise<boolean>;
  readonly promise: () => Promise<unknown>;
}

const propertyMaps = ["oldInputs", "newInputs", "oldOutputs", "newOutputs"] as const;

/** Omits unknown values. */
async function revealed(properties: object): Promise<Readonly<Record<string, unknown>>> {
  const entries = Object.entries(properties).map(async ([key, value]: [string, unknown]) => {
    if (!pulumi.Output.isInstance(value)) return [key, value] as const;
    const output = value as unknown as Resolvable;
    return [key, (await output.isKnown) ? await output.promise() : undefined] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}

/** The SDK gives a hook an Output for each property that contains a secret, such as a whole `spec`. */
const withPlainValues =
  (callback: pulumi.ResourceHookFunction): pulumi.ResourceHookFunction =>
  (args) => {
    const hidden = propertyMaps.filter((key) =>
      Object.values(args[key] ?? {}).some((value) => pulumi.Output.isInstance(value)),
    );
    if (hidden.length === 0) return callback(args);
    const entries = hidden.map(async (key) => [key, await revealed(args[key] ?? {})] as const);
    return Promise.all(entries).then((plain) =>
      callback({ ...args, ...Object.fromEntries(plain) }),
    );
  };

export const resourceHook = (
  name: string,
  callback: pulumi.ResourceHookFunction,
  opts?: pulumi.ResourceHookOptions,
): pulumi.ResourceHook => new pulumi.ResourceHook(name, inRun(withPlainValues(callback)), opts);

export const errorHook = (name: string, callback: pulumi.ErrorHookFunction): pulumi.ErrorHook =>
  new pulumi.ErrorHook(name, inRun(callback));

/** Prints a line from a hook. */
export function report(line: string): void {
  console.error(worded(line));
}
