import { runDrills } from "../../grounds/daemons/run";
import { runOnRealNode } from "../../grounds/realNode/run";
import { drills, options } from "./drills";

/*
 * `node start.js tests/drills/backups/restoreData/main.ts [--logs <directory>]`. Each part needs those before it. Exit code 0: passed;
 * 1: failed; 3: a prerequisite is missing.
 */

runOnRealNode(__filename, { ...options, stack: "drill" }, (stage) => runDrills(stage, drills));
