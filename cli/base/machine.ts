// @lazyImports
import { setTimeout as sleep } from "node:timers/promises";
import { run } from "../../config/processes";
import type { Streams } from "./terminal/terminal";
import { ensureTools } from "./tools/ensureTools";
import type { Clock } from "./wait";

/** What a command takes from the process, besides its files, its variables and the network. A test has its own. */
export interface Machine {
  readonly streams: Streams;
  readonly clock: Clock;
  readonly run: typeof run;
  readonly ensureTools: typeof ensureTools;
}

export const thisMachine: Machine = {
  streams: process,
  clock: {
    milliseconds: () => performance.now(),
    sleep: (milliseconds, signal) => sleep(milliseconds, undefined, signal && { signal }),
  },
  run: (...args) => run(...args),
  ensureTools: (...args) => ensureTools(...args),
};
