import { options, runDrills } from "../../grounds/daemons/run";
import { runOnRealNode } from "../../grounds/realNode/run";
import { bucketHost } from "../../grounds/daemons/volumes/bucket";
import { drills, podNeeds } from "./drills";
import { vault } from "./vault";

/*
 * `node start.js tests/drills/apps/pods/main.ts [--only <part of a name>] [--logs <directory>]`: the program's own pods on a real
 * node. Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const chosen = drills.filter(({ name }) => name.includes(options.only));
const images = [...new Set(chosen.flatMap((drill) => drill.images))];
// OpenBao takes long to build, and only one scenario runs it.
const programs = podNeeds.programs.filter((name) => name !== "bao" || chosen.includes(vault));
const needs = { ...podNeeds, programs };

runOnRealNode(__filename, { stack: "prod", images, hostnames: [bucketHost], needs }, (stage) =>
  runDrills(stage, drills),
);
