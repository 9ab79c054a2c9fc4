import { runDrills } from "../../grounds/daemons/run";
import { runOnRealNode } from "../../grounds/realNode/run";
import { applications, removal } from "./applications";
import { events } from "./events";
import { functions } from "./functions";
import { options } from "./images";
import { installation } from "./installation";

/*
 * `node start.js tests/drills/features/serverless/main.ts [--logs <directory>]`. Each part needs those before it. Exit code 0:
 * passed; 1: failed; 3: a prerequisite is missing.
 */

runOnRealNode(__filename, options, (stage) =>
  runDrills(stage, [installation, applications, events, functions, removal]),
);
