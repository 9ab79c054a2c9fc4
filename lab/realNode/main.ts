import { runDrills } from "../daemons/run";
import { drills, options } from "./drills";
import { runOnRealNode } from "./run";

/*
 * `node start.js lab/realNode/main.ts [--only <part of a name>] [--logs <directory>]`: the drill of the real node
 * itself. Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

runOnRealNode(__filename, options, (stage) => runDrills(stage, drills));
