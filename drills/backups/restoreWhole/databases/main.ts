import { runInside } from "../../../grounds/daemons/inside";
import { missingPrerequisites } from "../../../grounds/daemons/prerequisites";
import { seed } from "../disturbances";
import { missingForRestore } from "../drills";
import { vaultPrerequisites } from "../vault";
import { postgresPrograms, runScenarios } from "./ground";
import { plainPulumi } from "./plain";
import { scenarios } from "./scenarios";

/*
 * `[SEED=<n>] node start.js drills/backups/restoreWhole/databases/main.ts [--plain] [--logs <directory>]`.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const isPlain = process.argv.includes("--plain");

const needs = {
  commands: { faketime: "faketime" },
  programs: postgresPrograms,
};

runInside(
  __filename,
  () => [
    ...missingForRestore(),
    ...(isPlain ? [needs] : [needs, vaultPrerequisites]).flatMap(missingPrerequisites),
  ],
  () => {
    console.log(`SEED=${seed}`);
    return isPlain ? runScenarios([plainPulumi], false) : runScenarios(scenarios, true);
  },
  { reapsOrphans: true },
);
