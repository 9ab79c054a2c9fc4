import { options, runDrills } from "../daemons/run";
import { runOnRealNode } from "../realNode/run";
import { bucketHost } from "../volumes/bucket";
import { drills, podNeeds } from "./drills";

/*
 * `node start.js lab/pods/main.ts [--only <part of a name>] [--logs <directory>]`: the program's own pods on a real
 * node. Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const chosen = drills.filter(({ name }) => name.includes(options.only));
const images = [...new Set(chosen.flatMap((drill) => drill.images))];

runOnRealNode(__filename, { images, hostnames: [bucketHost], needs: podNeeds }, (stage) =>
  runDrills(stage, drills),
);
