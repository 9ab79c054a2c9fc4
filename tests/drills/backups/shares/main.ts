import { options as runOptions, runDrills } from "../../grounds/daemons/run";
import { runOnRealNode } from "../../grounds/realNode/run";
import { drills, setup } from "./drills";
import { recordTo } from "./recorded";
import { options } from "./stage";

/*
 * `node start.js tests/drills/backups/shares/main.ts [--logs <directory>] [--record <directory>]`. Each part needs those before it.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const chosen = runOptions.record === undefined ? drills : [setup, recordTo(runOptions.record)];

runOnRealNode(__filename, { ...options, stack: "drill" }, (stage) => runDrills(stage, chosen));
