// @lazyImports
import type { AsyncLocalStorage } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";

/**
 * A value that each run of a program creates once. Under the Automation API and in tests, one process has several
 * runs, and each has its own monitor.
 */
export function ofRun<Value extends object>(create: () => Value): () => Value {
  const values = new WeakMap<object, Value>();
  return () => {
    const run = pulumi.runtime.getMonitor() ?? values;
    const value = values.get(run) ?? create();
    values.set(run, value);
    return value;
  };
}

/** False under mocks. */
export const hasEngine = (): boolean => pulumi.runtime.getEngine() !== undefined;

/** Whether this is an inline program of the Automation API. Only such a run has a store of its own in the SDK. */
export const isInline = (): boolean =>
  (Reflect.get(globalThis, "asyncLocalStorage") as AsyncLocalStorage<unknown>).getStore() !==
  undefined;
