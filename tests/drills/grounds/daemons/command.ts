import { setTimeout as sleep } from "node:timers/promises";
import {
  outputOf,
  run as runProgram,
  type RunOptions,
  type SyncResult,
} from "../../../../base/processes";
import { readyTimeoutSeconds } from "./timeouts";

export type Finished = SyncResult;

/** Runs a command to its end, whatever its exit code; `input` becomes its standard input. */
export const attempt = (
  command: string,
  args: readonly string[],
  input?: string,
  options?: RunOptions,
): Promise<Finished> => runProgram(command, args, { ...options, input });

/** @throws Error when the command fails, with its standard error. */
export const run = (command: string, args: readonly string[], input?: string): Promise<string> =>
  outputOf(command, args, { input });

/** A command and its arguments as they are run inside a network namespace. */
export const inside = (namespace: string, ...command: readonly string[]): [string, string[]] => [
  "nsenter",
  [`--net=/run/netns/${namespace}`, ...command],
];

export const seconds = (count: number): Promise<void> => sleep(count * 1_000);

/**
 * Polls until a condition is true.
 *
 * @returns the seconds that it took, or undefined after the timeout
 */
export async function until(
  isTrue: () => Promise<boolean>,
  timeoutSeconds: number,
): Promise<number | undefined> {
  const start = performance.now();
  const elapsed = (): number => (performance.now() - start) / 1_000;
  while (elapsed() < timeoutSeconds) {
    if (await isTrue()) return elapsed();
    await seconds(0.1);
  }
  return undefined;
}

/**
 * Waits until a condition is true; an error counts as false.
 *
 * @param problem describes what is wrong after 15 minutes
 */
export async function waitFor(
  condition: () => Promise<boolean>,
  problem: () => string,
): Promise<void> {
  const isTrue = (): Promise<boolean> => condition().catch(() => false);
  if ((await until(isTrue, readyTimeoutSeconds)) === undefined) throw new Error(problem());
}
