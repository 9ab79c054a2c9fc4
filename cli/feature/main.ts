import { loadSettings } from "../../config/stackSettings";
import { features } from "../../features";
import { command } from "../shared/command";
import { runFeatureCommand } from "./featureCommand";

/*
 * `node start.js cli/feature/main.ts <stack> <feature> [argument]…` in the directory of Pulumi.yaml: runs the
 * command of a feature.
 */

command((interruption) => {
  const [stack, key, ...args] = process.argv.slice(2);
  if (stack === undefined || key === undefined) {
    throw new Error("usage: node start.js cli/feature/main.ts <stack> <feature> [argument]…");
  }
  const directory = process.cwd();
  const settings = loadSettings(directory, stack, features);
  return runFeatureCommand(key, { directory, stack, settings, args, interruption });
});
