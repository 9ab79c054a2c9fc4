import { AsyncLocalStorage } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import { worded, wordedError } from "../../config/problems/wording";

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

export const resourceHook = (
  name: string,
  callback: pulumi.ResourceHookFunction,
  opts?: pulumi.ResourceHookOptions,
): pulumi.ResourceHook => new pulumi.ResourceHook(name, inRun(callback), opts);

export const errorHook = (name: string, callback: pulumi.ErrorHookFunction): pulumi.ErrorHook =>
  new pulumi.ErrorHook(name, inRun(callback));

/** Prints a line from a hook. */
export function report(line: string): void {
  console.error(worded(line));
}
