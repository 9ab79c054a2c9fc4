import { runDrills } from "../../grounds/daemons/run";
import { runOnRealNode } from "../../grounds/realNode/run";
import { drills, options } from "./drills";

/*
 * `node start.js tests/drills/life/verify/main.ts [--only <part of a name>] [--logs <directory>]`: `hybrid verify` on three real
 * nodes. Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

runOnRealNode(__filename, options, (stage) => runDrills(stage, drills));
