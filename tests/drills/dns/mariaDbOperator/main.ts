import { CannotRunError } from "../../harness/cannotRunError";
import { cannotRun } from "../../harness/drill";
import { runDrills } from "../../grounds/daemons/run";
import { runOnRealNode } from "../../grounds/realNode/run";
import { drills } from "./drills";
import { install, stageOptions } from "./setup";

/*
 * `MARIADB_OPERATOR=<directory> node start.js tests/drills/dns/mariaDbOperator/main.ts [--only <part of a name>] [--logs <directory>]`.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

try {
  runOnRealNode(__filename, stageOptions(), async (stage) => {
    await install(stage);
    return runDrills(stage, drills);
  });
} catch (error) {
  if (!(error instanceof CannotRunError)) throw error;
  console.error(error.message);
  process.exitCode = cannotRun;
}
