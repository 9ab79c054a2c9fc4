import { runDrills } from "../../grounds/daemons/run";
import { runOnRealNode } from "../../grounds/realNode/run";
import { kinds } from "./kinds";
import { options, setup } from "../../grounds/realNode/selfService/setup";
import { storage } from "./storage";

/*
 * `node start.js tests/drills/features/selfService/main.ts [--logs <directory>]`. Each part needs those before it. Exit code 0:
 * passed; 1: failed; 3: a prerequisite is missing.
 */

runOnRealNode(__filename, options, (stage) => runDrills(stage, [setup, kinds, storage]));
