import { runInside } from "../daemons/inside";
import { missingPrerequisites } from "../daemons/prerequisites";
import { keepLogs, runDrills } from "../daemons/run";
import { drills, needs } from "./drills";
import { openStage, stageDirectory } from "./stage";

/*
 * `node start.js lab/home-proxy/main.ts [--report <file>] [--logs <directory>]`: the drill of the home proxy.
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
