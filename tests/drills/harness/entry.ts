import { constants } from "node:os";
import { linuxProblem } from "../../../cli/base/lab/linux";
import { messageOf } from "../../../base/messageOf";
import { interruptSignals } from "../../../base/processes";
import { cannotRun } from "./drill";
import { CannotRunError } from "./cannotRunError";

/** A wrong name or option. */
export class UsageError extends Error {}

/**
 * Runs a program of the harness, which cleans up after the abort signal. Exit code 0: passed; 1: failed; 2: a wrong
 * name or option; 3: this machine lacks something.
 */
export function entry(main: (signal: AbortSignal) => Promise<number>): void {
  const interruption = new AbortController();
  let signalCode: number | undefined;
  for (const name of interruptSignals) {
    process.on(name, () => {
      signalCode ??= 128 + constants.signals[name];
      console.log(`\n${name}: ending the drill and removing its lab …`);
      interruption.abort(new Error(`interrupted by ${name}`));
    });
  }
  const problem = linuxProblem();
  void (problem ? Promise.reject(new CannotRunError(problem)) : main(interruption.signal))
    .catch((error: unknown) => {
      console.error(messageOf(error));
      if (error instanceof UsageError) return 2;
      return error instanceof CannotRunError ? cannotRun : 1;
    })
    // An interrupted drill may still wait for something.
    .then((code) => process.exit(signalCode ?? code));
}
