import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Progress } from "../../../cli/base/terminal/progress";
import { root } from "../../../base/root";
import { statOf } from "../../../simulation/runningProcesses";
import { bringUp } from "../../../lab/bringUp";
import { labProcesses } from "../../../lab/supervisor/labProcesses";
import { takeDown } from "../../../lab/takeDown";
import type { Bench } from "../harness/bench";

/** Different from the networks of `hybrid lab`, which may run at the same time. */
const networks = { publicPrefix: "127.58.0", homePrefix: "127.58.1" };

/** The controller manager discovers new CRDs every 30 seconds, and then starts to watch them. */
const settlingSeconds = 30;
const idleSeconds = 60;
const ticksPerSecond = 100;

/** Processor time of the processes of a lab since their start. */
const processorSeconds = (directory: string): number =>
  labProcesses(directory)
    .flatMap(({ pid }) => statOf(pid).slice(11, 13))
    .reduce((sum, ticks) => sum + Number(ticks), 0) / ticksPerSecond;

/** The processor load of a lab in which nothing happens. */
export const idleLab: Bench = {
  name: "lab",
  method: `The processor load of an idle lab for ${idleSeconds} s, from ${settlingSeconds} s after its deployment.`,
  run: async (benchDirectory, say, interruption) => {
    const directory = path.join(benchDirectory, "lab");
    const silent = (): undefined => undefined;
    const progress = new Progress({ screen: { write: silent } });
    const options = { root, directory, networks, interruption, progress, say: silent };
    const step = async (
      line: string,
      work: (given: typeof options) => Promise<number>,
    ): Promise<void> => {
      say(`${line} …`);
      const code = await work(options);
      if (code !== 0) throw new Error(`${line} failed with exit code ${code}`);
    };
    try {
      await step("hybrid lab", bringUp);
      say(`idle for ${settlingSeconds + idleSeconds} s …`);
      await sleep(settlingSeconds * 1_000, undefined, { signal: interruption });
      const before = processorSeconds(directory);
      await sleep(idleSeconds * 1_000, undefined, { signal: interruption });
      const percent = (100 * (processorSeconds(directory) - before)) / idleSeconds;
      return [{ what: "Load of an idle lab", value: `${percent.toFixed(1)} % of a core` }];
    } finally {
      await step("hybrid lab down", takeDown);
    }
  },
};
