import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { keepLogs, runDrills } from "../../grounds/daemons/run";
import { drills, needs } from "./drills";
import { openStage, stageDirectory } from "./stage";

/*
 * `node start.js tests/drills/network/home-proxy/main.ts [--report <file>] [--logs <directory>]`: the drill of the home proxy.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

runInside(
  __filename,
  () => missingPrerequisites(needs),
  async () =>
    runDrills(await openStage(), drills).finally(() => {
      keepLogs(stageDirectory);
    }),
);
