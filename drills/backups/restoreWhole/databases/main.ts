import { root } from "../../../../config/root";
import { withEstate } from "../../../grounds/cluster/estate";
import { Stage } from "../../../grounds/cluster/stage";
import { runInside } from "../../../grounds/daemons/inside";
import { missingPrerequisites } from "../../../grounds/daemons/prerequisites";
import { keepLogs, runDrills } from "../../../grounds/daemons/run";
import { FaultyProxy } from "../../../grounds/daemons/volumes/faultyProxy";
import { type Drill, DrillContext } from "../../../harness/drill";
import { seed } from "../disturbances";
import { missingForRestore } from "../drills";
import { HomeNode } from "../node";
import { RealVault, vaultPrerequisites } from "../vault";
import { Family } from "./family";
import { Operator } from "./operator";
import { scenarios } from "./scenarios";

/*
 * `[SEED=<n>] node start.js drills/backups/restoreWhole/databases/main.ts [--logs <directory>]`.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const needs = {
  commands: { faketime: "faketime" },
  programs: ["../postgres/server/bin/postgres", "../postgres/barman.zip"],
};

runInside(
  __filename,
  () => [...missingForRestore(), ...[needs, vaultPrerequisites].flatMap(missingPrerequisites)],
  async () => {
    console.log(`SEED=${seed}`);
    const stage = await Stage.open({ root, directory: "/run/lab" });
    const { lab } = stage;
    const context = new DrillContext(stage, (text) => process.stdout.write(text));
    const node = await HomeNode.start(lab);
    const [vault, operator] = [await RealVault.start(lab, node), await Operator.start(lab)];
    let code = 1;
    await withEstate(context, async (estate) => {
      const [{ hostname, port }, own] = [
        new URL(estate.bucket.endpoint),
        `${lab.networks.homePrefix}.251`,
      ];
      const proxy = new FaultyProxy(Number(port), Number(port), { own, server: hostname });
      const family = new Family({
        ...estate,
        node,
        vault,
        operator,
        proxy,
        endpoint: `http://${own}:${port}`,
      });
      const drills = scenarios.map(([name, description, run]): Drill => ({
        name,
        description,
        run: (ofDrill) => run(Object.assign(family, { context: ofDrill })),
      }));
      code = await runDrills(stage, drills);
      keepLogs("/run");
    });
    return context.problems.length === 0 ? code : 1;
  },
  { reapsOrphans: true },
);
