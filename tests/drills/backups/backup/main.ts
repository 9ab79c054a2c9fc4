import { runDrills } from "../../grounds/daemons/run";
import { runOnRealNode } from "../../grounds/realNode/run";
import { commands } from "./commands";
import { drills } from "./drills";
import { options } from "./setup";

/*
 * `node start.js tests/drills/backups/backup/main.ts [--logs <directory>]`. Each part needs those before it. Exit code 0: passed; 1:
 * failed; 3: a prerequisite is missing.
 */

runOnRealNode(__filename, { ...options, stack: "drill" }, (stage) =>
  runDrills(stage, [...drills, ...commands]),
);
