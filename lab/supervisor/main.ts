import { command } from "../../cli/base/command/runMain";
import { readDesired } from "../../simulation/desired";
import { machineOperations } from "../../simulation/machineOperations";
import { Store, writeAheadLog } from "../../simulation/store";
import type { TimingProfile } from "../controlPlane/timing";
import { simulateOperators } from "../kubernetes/operators";
import { Changes } from "./changes";
import { killControlPlane } from "./control";
import { Supervisor } from "./supervisor";

/* `node start.js lab/supervisor/main.ts <directory of the lab> <timing profile>` */

const say = (event: string): void => {
  process.stderr.write(`${new Date().toISOString()} ${event}\n`);
};

command(async (interruption) => {
  const [directory = "", timingProfile] = process.argv.slice(2);
  await killControlPlane(directory);
  const changes = new Changes();
  const world = new Store(directory);
  const supervisor = new Supervisor({
    directory,
    say,
    changes,
    world,
    timingProfile: timingProfile as TimingProfile,
    readDesired: readDesired(directory),
    machineOperations: machineOperations(directory),
    runOperators: (client, signal) => simulateOperators(client, { signal, say }, world),
  });
  const endWatch = changes.watchFile(writeAheadLog(directory));
  await supervisor.run(interruption).finally(endWatch);
  return 0;
});
