import { root } from "../../../../../base/root";
import { withEstate } from "../../../grounds/cluster/estate";
import { Stage } from "../../../grounds/cluster/stage";
import { runInside } from "../../../grounds/daemons/inside";
import { missingPrerequisites } from "../../../grounds/daemons/prerequisites";
import { keepLogs, runDrills } from "../../../grounds/daemons/run";
import { DrillContext } from "../../../harness/drill";
import { postgresPrograms } from "../databases/ground";
import { Operator } from "../databases/operator";
import { seed } from "../disturbances";
import { missingForRestore } from "../drills";
import { HomeNode } from "../node";
import { Notes } from "./notes";
import { rounds } from "./rounds";

/*
 * `[ROUNDS=<n>] [SEED=<n>] [FAULTS=<pattern>] node start.js tests/drills/backups/restoreWhole/seeded/main.ts [--logs <directory>]`.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

runInside(
  __filename,
  () => [...missingForRestore(), ...missingPrerequisites({ programs: postgresPrograms })],
  async () => {
    console.log(`SEED=${seed}`);
    const stage = await Stage.open({ root, directory: "/run/lab" });
    const context = new DrillContext(stage, (text) => process.stdout.write(text));
    const [node, operator] = [await HomeNode.start(stage.lab), await Operator.start(stage.lab)];
    node.hasArchiveServer = true;
    let code = 1;
    await withEstate(context, async (estate) => {
      const notes = new Notes(estate, node, operator);
      await context.step("'hybrid up' on two VMs", () => notes.deploy());
      const { ROUNDS = 20, FAULTS = "" } = process.env;
      code = await runDrills(stage, rounds(notes, Number(ROUNDS), seed, new RegExp(FAULTS)));
      keepLogs("/run");
    });
    return context.problems.length === 0 ? code : 1;
  },
  { reapsOrphans: true },
);
