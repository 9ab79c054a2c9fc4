import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../../../base/root";
import { withEstate } from "../../grounds/cluster/estate";
import { Stage } from "../../grounds/cluster/stage";
import { isInside, runInside } from "../../grounds/daemons/inside";
import { argumentOf, keepLogs, runDrills } from "../../grounds/daemons/run";
import { DrillContext } from "../../harness/drill";
import { exitIfOnlyPrerequisites } from "../../harness/missing";
import { missingForRestore } from "../restoreWhole/drills";
import { HomeNode } from "../restoreWhole/node";
import { packAndInstall } from "../restoreWhole/package/packages";
import { deployedScenarios } from "./deployed";
import { Engineer } from "./engineer";
import { offlineScenarios } from "./offline";

/*
 * `node start.js tests/drills/backups/program/main.ts [--only <offline | deployed>] [--logs <directory>]`.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

async function work(packages: string): Promise<number> {
  const stage = await Stage.open({ root, directory: "/run/lab" });
  const context = new DrillContext(stage, (text) => process.stdout.write(text));
  const node = await HomeNode.start(stage.lab);
  let code = 1;
  await withEstate(context, async (estate) => {
    const engineer = new Engineer({ ...estate, node }, packages);
    await engineer.createProject();
    const drills = [...offlineScenarios, ...deployedScenarios].map(([name, description, run]) => ({
      name,
      description,
      run: (ofScenario: DrillContext) => {
        engineer.context = ofScenario;
        return run(engineer);
      },
    }));
    code = await runDrills(stage, drills);
    keepLogs("/run");
  });
  return context.problems.length === 0 ? code : 1;
}

async function main(): Promise<void> {
  exitIfOnlyPrerequisites(missingForRestore);
  if (!isInside() && argumentOf("packages") === undefined && missingForRestore().length === 0) {
    const directory = mkdtempSync(path.join(tmpdir(), "hybrid-packages-"));
    process.once("exit", () => {
      rmSync(directory, { recursive: true, force: true });
    });
    await packAndInstall(directory, "current", ["typescript@5"]);
    process.argv.push("--packages", directory);
  }
  const packages = argumentOf("packages") ?? "";
  runInside(__filename, missingForRestore, () => work(packages), { reapsOrphans: true });
}

void main();
