// @lazyImports
import { setTimeout as sleep } from "node:timers/promises";
import { readHardware } from "../../components/machines/own/hardware";
import { run, type RunOptions, type RunResult } from "../../config/processes";
import type { Streams } from "./terminal/terminal";
import { ensureTools } from "./tools/ensureTools";
import type { Clock } from "./wait";

/** Runs a program to its end, whatever its exit code. @throws UnavailableError if it is not installed */
export type RunProgram = (
  program: string,
  args: readonly string[],
  options?: RunOptions & { readonly variables?: NodeJS.ProcessEnv },
) => Promise<RunResult>;

/** What a command takes from the process, besides its files, its variables and the network. A test has its own. */
export interface Machine {
  readonly streams: Streams;
  readonly clock: Clock;
  readonly run: typeof run;
  readonly ensureTools: typeof ensureTools;
  readonly readHardware: typeof readHardware;
}

export const thisMachine: Machine = {
  streams: process,
  clock: {
    milliseconds: () => performance.now(),
    sleep: (milliseconds, signal) => sleep(milliseconds, undefined, signal && { signal }),
  },
  run: (...args) => run(...args),
  ensureTools: (...args) => ensureTools(...args),
  readHardware: (...args) => readHardware(...args),
};
