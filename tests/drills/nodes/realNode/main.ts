import { runDrills } from "../../grounds/daemons/run";
import { drills, options } from "./drills";
import { runOnRealNode } from "../../grounds/realNode/run";

/*
 * `node start.js tests/drills/nodes/realNode/main.ts [--only <part of a name>] [--logs <directory>]`: the drill of the real node
 * itself. Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

runOnRealNode(__filename, options, (stage) => runDrills(stage, drills));
