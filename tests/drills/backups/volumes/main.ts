import { podDirectory } from "../../grounds/daemons/container";
import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { argumentOf, keepLogs, options, runDrills } from "../../grounds/daemons/run";
import { drills, longDrills, volumeNeeds } from "./drills";
import { copySettings, recordTo } from "./recorded";
import { restoreTimes } from "./restoreTimes";
import { VolumeStage } from "./stage";

/*
 * `node start.js tests/drills/backups/volumes/main.ts [--long] [--seed <n>] [--only <part of a name>] [--logs <directory>] [--record <directory>] [--bench <file>]`:
 * the drill of volume backups. Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

runInside(
  __filename,
  () => missingPrerequisites(volumeNeeds),
  async () => {
    const figuresFile = argumentOf("bench");
    const usual = process.argv.includes("--long") ? longDrills : drills;
    const scenarios = figuresFile === undefined ? usual : [restoreTimes(figuresFile)];
    const chosen = options.record === undefined ? scenarios : [recordTo(options.record)];
    const stage = await VolumeStage.open(options.record === undefined ? {} : copySettings);
    const code = await runDrills(stage, chosen);
    keepLogs(podDirectory);
    return code;
  },
);
