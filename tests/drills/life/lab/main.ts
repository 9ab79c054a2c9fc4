import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { writeProjectFiles } from "../../../../cli/deploy/interview/project";
import { root } from "../../../../base/root";
import { readStackFile } from "../../../../platform/stackFile/stackFile";
import { programNames } from "../../../../lab/controlPlane/programs";
import { readmeStackFile } from "../../../support/readme";
import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { type DaemonStage, runDrills } from "../../grounds/daemons/run";
import type { Drill } from "../../harness/drill";
import { hybrid, requireEnd } from "../../harness/hybrid";
import { installPackage } from "../../harness/owner";

/*
 * `node start.js tests/drills/life/lab/main.ts [--only <part of a name>]`. The addresses of `hybrid lab` are fixed, so the drill
 * has its own network. Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

/** @returns its directory, in the drill's own `/run` */
function newProject(stack: string, stackFile: string): string {
  const project = path.join("/run", stack);
  mkdirSync(project);
  installPackage(project);
  writeProjectFiles(project);
  symlinkSync(path.join(root, ".tools"), path.join(project, ".tools"));
  writeFileSync(path.join(project, `Pulumi.${stack}.yaml`), stackFile);
  return project;
}

const deployTwice = (name: string, stack: string, stackFile: string): Drill<DaemonStage> => ({
  name,
  description: "it is deployed once, and then removed",
  run: async (context) => {
    const cwd = newProject(stack, stackFile);
    const typed = (line: string, expected: RegExp): Promise<void> =>
      context.step(`hybrid ${line}`, async () => {
        const end = await hybrid(line.split(" "), { cwd });
        requireEnd(context, end, 0);
        context.measure("its output", `\n${end.output}`);
        context.check(`it prints ${expected.source}`, expected.test(end.output), true);
      });
    await typed("lab", /^Resources: \d+ created;/m);
    await typed("lab", /^Resources: \d+ unchanged;/m);
    const log = readFileSync(path.join(cwd, ".lab", "lab", "log", "pulumi.log"), "utf8");
    context.check("updates in the log", log.match(/^Updating \(lab\)/gm)?.length, 1);
    await typed("lab down", /no process or file is left/);
  },
});

runInside(
  __filename,
  () => missingPrerequisites({ programs: ["pulumi", "talos-config", "kubectl", ...programNames] }),
  () =>
    runDrills({ signal: new AbortController().signal }, [
      deployTwice("the README's stack", "main", readmeStackFile()),
      deployTwice("the production example", "prod", readStackFile(root, "prod")),
    ]),
  { reapsOrphans: true },
);
