import { existsSync, readlinkSync, utimesSync } from "node:fs";
import path from "node:path";
import { packageDirectory } from "../../../base/root";
import { command } from "../command/runMain";
import { Progress } from "../terminal/progress";
import { entriesOf, isInEntry } from "./cache";
import { install } from "./install";
import { drillToolOf, isChart, toolNames } from "./recipes";

/* The Makefile's rule for a tool that is missing, or older than its sources. The argument is its name. */

command(async (interruption) => {
  const name = toolNames.find((toolName) => toolName === process.argv[2]);
  if (name === undefined) throw new Error(`expected one of ${toolNames.join(", ")}`);
  const tool = drillToolOf(name);
  const directory = path.join(packageDirectory, ".tools");
  // Parallel jobs share the terminal, so there is no status line.
  const progress = new Progress({ showsDurations: true });
  await install(tool, { directory, env: process.env, interruption, progress }, { replaces: true });

  // make compares the time of a link's target with that of the sources.
  const file = path.join(directory, "bin", name);
  if (isChart(tool) || !existsSync(file)) return 0;
  const { released, built } = entriesOf(tool, process.env);
  if ([released, built].some((entry) => isInEntry(readlinkSync(file), entry))) {
    utimesSync(file, new Date(), new Date());
  }
  return 0;
});
