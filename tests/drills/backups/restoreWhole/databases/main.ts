import { runInside } from "../../../grounds/daemons/inside";
import { missingPrerequisites } from "../../../grounds/daemons/prerequisites";
import { seed } from "../disturbances";
import { missingForRestore } from "../drills";
import { vaultPrerequisites } from "../vault";
import { encryptionScenarios } from "./encryption";
import { postgresPrograms, runScenarios } from "./ground";
import { plainPulumi } from "./plain";
import { scenarios } from "./scenarios";

/*
 * `[SEED=<n>] node start.js tests/drills/backups/restoreWhole/databases/main.ts [--logs <directory>]`, with `--plain`,
 * `--new`, `--release` or `--update` for another scenario.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

/** Each needs a lab of its own, and no Vault. */
const single = Object.entries({ "--plain": plainPulumi, ...encryptionScenarios }).find(([option]) =>
  process.argv.includes(option),
)?.[1];

const needs = {
  commands: { faketime: "faketime" },
  programs: postgresPrograms,
};

runInside(
  __filename,
  () => [
    ...missingForRestore(),
    ...(single ? [needs] : [needs, vaultPrerequisites]).flatMap(missingPrerequisites),
  ],
  () => {
    console.log(`SEED=${seed}`);
    return single ? runScenarios([single], false) : runScenarios(scenarios, true);
  },
  { reapsOrphans: true },
);
