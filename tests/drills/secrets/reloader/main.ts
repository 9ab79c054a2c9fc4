import { runDrills } from "../../grounds/daemons/run";
import { runOnRealNode } from "../../grounds/realNode/run";
import { images, stack } from "./cluster";
import { drills } from "./drills";

/* `node start.js tests/drills/secrets/reloader/main.ts [--logs <directory>]`. Each part needs those before it. */

const needs = { programs: ["reloader", "helm"] };

runOnRealNode(__filename, { stack, images, needs }, (stage) => runDrills(stage, drills));
