import { runDrills } from "../../grounds/daemons/run";
import { vaultImage } from "../../grounds/realNode/pods/vaultPod";
import { runOnRealNode } from "../../grounds/realNode/run";
import { CannotRunError } from "../../harness/cannotRunError";
import { cannotRun } from "../../harness/drill";
import { appImage, runDays } from "./days";
import { chart, csiImages } from "./programs";

/*
 * `SECRET_FILES=<directory> node start.js tests/drills/secrets/secretFiles/main.ts [--logs <directory>]`.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const drill = {
  name: "secret files",
  description: "the driver and its provider, from their installation to their removal",
  run: runDays,
};

try {
  const images = [vaultImage, { name: appImage }, ...csiImages()];
  const needs = { programs: ["bao", "helm", chart.name] };
  runOnRealNode(__filename, { images, needs }, (stage) => runDrills(stage, [drill]));
} catch (error) {
  if (!(error instanceof CannotRunError)) throw error;
  console.error(error.message);
  process.exitCode = cannotRun;
}
