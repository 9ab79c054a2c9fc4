import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { isInside, runInside } from "../../../grounds/daemons/inside";
import { missingPrerequisites } from "../../../grounds/daemons/prerequisites";
import { argumentOf } from "../../../grounds/daemons/run";
import { installChosenNpm, withChosenNpm } from "../../../harness/npmUser";
import { postgresPrograms, runScenarios } from "../databases/ground";
import { exitIfOnlyPrerequisites } from "../../../harness/missing";
import { missingForRestore } from "../drills";
import { packAndInstall } from "./packages";
import { scenariosWith } from "./scenarios";

/*
 * `node start.js tests/drills/backups/restoreWhole/package/main.ts [--logs <directory>]`.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const missing = (): readonly string[] => [
  ...missingForRestore(),
  ...missingPrerequisites({ commands: {}, programs: postgresPrograms }),
];

async function main(): Promise<void> {
  exitIfOnlyPrerequisites(missing);
  if (!isInside() && argumentOf("packages") === undefined && missing().length === 0) {
    const directory = mkdtempSync(path.join(tmpdir(), "hybrid-packages-"));
    process.once("exit", () => {
      rmSync(directory, { recursive: true, force: true });
    });
    await installChosenNpm(directory);
    process.env["PATH"] = withChosenNpm(directory, process.env["PATH"]);
    for (const release of ["former", "current"] as const) await packAndInstall(directory, release);
    process.argv.push("--packages", directory);
  }
  const work = (): Promise<number> =>
    runScenarios(scenariosWith(argumentOf("packages") ?? ""), false);
  runInside(__filename, missing, work, { reapsOrphans: true });
}

void main();
