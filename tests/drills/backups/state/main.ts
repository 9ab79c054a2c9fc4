import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { runDrills } from "../../grounds/daemons/run";
import { drills, quickDrills, stateNeeds } from "./drills";
import { openStage } from "./stage";

/*
 * `node start.js tests/drills/backups/state/main.ts [--quick] [--only <part of a name>] [--report <file>]`: the drill of state
 * backups. Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

runInside(
  __filename,
  () => missingPrerequisites(stateNeeds),
  async () => runDrills(await openStage(), process.argv.includes("--quick") ? quickDrills : drills),
);
