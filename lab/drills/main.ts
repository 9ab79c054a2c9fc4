import { constants } from "node:os";
import path from "node:path";
import { messageOf } from "../../config/messageOf";
import { root } from "../../config/root";
import { linuxProblem } from "../../cli/base/lab/linux";
import { table } from "../../cli/base/terminal/table";
import { formatTiming } from "../controlPlane/timing";
import { runDrills } from "../daemons/run";
import { cannotRun, CannotRunError, type Drill } from "./drill";
import { downloadOfficialPlugins } from "../plugins/choice";
import { drillNamed, drills, UnknownDrillError } from "./registry";
import { Stage } from "./stage";

/*
 * `node start.js lab/drills/main.ts [name]`: lists the drills, or runs one on a lab of its own. Exit code 0:
 * the drill passed; 1: it failed; 2: there is no such drill; 3: this machine lacks something for it.
 */

const say = (text: string): void => void process.stdout.write(text);

async function run(drill: Drill): Promise<number> {
  const problem = linuxProblem();
  if (problem !== undefined) {
    process.stderr.write(`${problem}\n`);
    return cannotRun;
  }
  const interruption = new AbortController();
  let signalCode: number | undefined;
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(name, () => {
      signalCode ??= 128 + constants.signals[name];
      say(`\n${name}: ending the drill and removing its lab …\n`);
      interruption.abort(new Error(`interrupted by ${name}`));
    });
  }
  await downloadOfficialPlugins(interruption.signal);
  say(`${formatTiming("fast")}\n`);
  const directory = path.join(root, ".lab", "drills", drill.name);
  const stage = await Stage.open({ root, directory, signal: interruption.signal });
  try {
    const code = await runDrills(stage, [drill]);
    return signalCode ?? code;
  } finally {
    await stage.close();
  }
}

async function main(name: string | undefined): Promise<number> {
  if (name !== undefined) return run(drillNamed(name));
  say(`${table(drills.map((drill) => [drill.name, drill.description]))}\n\n`);
  say("  make drill NAME=<name>\n");
  return 0;
}

main(process.argv[2]).then(
  (code) => {
    // An interrupted drill may still wait for something.
    process.exit(code);
  },
  (error: unknown) => {
    process.stderr.write(`${messageOf(error)}\n`);
    process.exit(
      error instanceof UnknownDrillError ? 2 : error instanceof CannotRunError ? cannotRun : 1,
    );
  },
);
