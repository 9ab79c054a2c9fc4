import { root } from "../../../../base/root";
import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { keepLogs, runDrills } from "../../grounds/daemons/run";
import { DrillContext } from "../../harness/drill";
import { Stage } from "../../grounds/cluster/stage";
import { withEstate } from "../../grounds/cluster/estate";
import { postgresFiles } from "../../grounds/daemons/volumes/kubelet";
import { DatabasePods } from "./databasePods";
import { seed } from "./disturbances";
import { drillsOn, missingForRestore } from "./drills";
import { Line } from "./line";
import { machineDrills } from "./machine";
import { HomeNode } from "./node";
import { plainDrills } from "./plain";
import { twoMachineDrills } from "./twoMachines";
import { unsavedDrills } from "./unsaved";
import { byHybrid, byPulumi, updateDrills } from "./update";
import { RealVault, vaultPrerequisites } from "./vault";

/*
 * `[SEED=<n>] node start.js tests/drills/backups/restoreWhole/main.ts [--machine | --two-machines | --plain | --update [--pulumi] | --unsaved] [--only <part of a name>] [--logs <directory>]`: the drill of
 * `hybrid restore` with data, on one VM, on one or two existing machines, or after the update from the last release.
 * With `--plain`, that of the backups under plain Pulumi.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const has = (option: string): boolean => process.argv.includes(option);
/** The job that backs up shares runs only beside the real Vault. */
const hasShares = has("--two-machines") || has("--unsaved");
const databaseNeeds = {
  files: { [postgresFiles]: "postgresql" },
  commands: { python3: "python3" },
};

runInside(
  __filename,
  () => [
    ...missingForRestore(),
    ...(hasShares ? missingPrerequisites(vaultPrerequisites) : []),
    ...(has("--unsaved") ? missingPrerequisites(databaseNeeds) : []),
  ],
  async () => {
    console.log(`SEED=${seed}`);
    const stage = await Stage.open({ root, directory: "/run/lab" });
    const context = new DrillContext(stage, (text) => process.stdout.write(text));
    const node = await HomeNode.start(stage.lab);
    if (hasShares) await RealVault.start(stage.lab, node);
    const database = has("--unsaved") ? DatabasePods.start(stage.lab, node) : undefined;
    let code = 1;
    await withEstate(context, async (estate) => {
      const line = new Line(`${stage.lab.networks.homePrefix}.251`, estate.bucket.endpoint);
      let drills = drillsOn;
      if (database) drills = (ground) => unsavedDrills(ground, database);
      else if (hasShares) drills = twoMachineDrills;
      else if (has("--machine")) drills = machineDrills;
      else if (has("--plain")) drills = plainDrills;
      else if (has("--update"))
        drills = (ground) => updateDrills(ground, has("--pulumi") ? byPulumi : byHybrid);
      code = await runDrills(stage, drills({ ...estate, node, line }));
      keepLogs("/run");
    });
    return context.problems.length === 0 ? code : 1;
  },
  { reapsOrphans: true },
);
