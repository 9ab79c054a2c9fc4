import * as pulumi from "@pulumi/pulumi";
import { messageOf } from "../../base/messageOf";
import { hasEngine, isInline, ofRun } from "../../base/pulumi/run";
import { RunError } from "../../base/pulumi/runError";
import { handOver } from "../run/handOver";
import { reportFact } from "../run/runFacts";
import { wordedError } from "./wording";

/*
 * The engine deletes what a program has not declared as soon as that program ends well. So a refused program never
 * ends by itself, and its resources wait. A rejected input would be reported by each of them, with a stack trace.
 */

const run = ofRun(() => ({ checks: [] as Promise<unknown>[], errors: new Set<unknown>() }));

/**
 * Makes the engine stop. An unhandled rejection would not end an inline program, and would fail every other one of
 * the process. A missing parent stops the engine at once, also with `--target` and `--continue-on-error`.
 */
function stopEngine(): void {
  const urn = `urn:pulumi:${pulumi.getStack()}::${pulumi.getProject()}::hybrid:run:Refusal::the other error has the reason`;
  const parent = new pulumi.DependencyResource(urn);
  new pulumi.ComponentResource("hybrid:run:Refusal", "refused", {}, { parent });
}

/**
 * Fails the run with the message of an error, whatever the program catches. Under the mocks of a test, it only throws.
 *
 * @returns a promise that never settles
 */
export function refuse(cause: unknown): Promise<never> {
  const error = wordedError(cause);
  if (!hasEngine() && handOver() === undefined) throw error;
  const { checks, errors } = run();
  const pending = new Promise<never>(() => undefined);
  if (errors.has(error)) return pending;
  errors.add(error);
  checks.push(pending);
  pulumi.runtime.rpcKeepAlive();
  // Once the program has returned its outputs, the SDK prints the stack of every error.
  if (RunError.isInstance(error)) error.stack = error.message;
  if (!isInline()) void Promise.reject(error instanceof Error ? error : new Error(String(error)));
  else void pulumi.log.error(messageOf(error)).then(errors.size === 1 ? stopEngine : undefined);
  return pending;
}

/** Passes on the error of a guard's comparison with the state. The plan calls a refusal "REJECTED", and a fault "FAILED". */
export function asGuardRefusal(error: unknown): never {
  if (RunError.isInstance(error)) reportFact({ isRefusedByGuard: true });
  throw error;
}

/** Runs code whose error refuses the run, also if the program catches it. */
export function orRefuse<Result>(work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    void refuse(error);
    throw error;
  }
}

/** Lets `guarded` resources wait for a check. Its error refuses the run. */
export function guardRun<Result>(check: Promise<Result>): Promise<Result> {
  const passed = check.catch(refuse);
  run().checks.push(passed);
  return passed;
}

/** Resolves once the checks that the program has started so far have passed. */
export const earlierChecks = (): Promise<unknown> => Promise.all(run().checks);

/** The options of a resource that waits for the checks that the program has started before its next `await`. */
export function guarded<Options extends pulumi.ResourceOptions>(opts?: Options): Options {
  const dependsOn = Promise.resolve(run().checks)
    .then((checks) => Promise.all(checks))
    .then((): pulumi.Resource[] => []);
  return pulumi.mergeOptions(opts, { dependsOn }) as Options;
}
