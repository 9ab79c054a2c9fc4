import { options, runDrills } from "../daemons/run";
import { runOnRealNode } from "../realNode/run";
import { drills } from "./drills";
import { providerHost } from "./provider";

/*
 * `node start.js lab/ready-made/main.ts [--only <part of a name>] [--logs <directory>]`: ready-made applications on
 * a real node. Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const chosen = drills.filter(({ name }) => name.includes(options.only));
const images = [...new Set(chosen.flatMap((drill) => drill.images))];

runOnRealNode(__filename, { images, hostnames: [providerHost] }, (stage) =>
  runDrills(stage, drills),
);
