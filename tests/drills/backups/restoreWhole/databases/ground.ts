import { root } from "../../../../../base/root";
import { withEstate } from "../../../grounds/cluster/estate";
import { Stage } from "../../../grounds/cluster/stage";
import { keepLogs, runDrills } from "../../../grounds/daemons/run";
import { FaultyProxy } from "../../../grounds/daemons/volumes/faultyProxy";
import { pinnedRclone } from "../../../grounds/daemons/volumes/kubelet";
import { type Drill, DrillContext } from "../../../harness/drill";
import { HomeNode } from "../node";
import { RealVault } from "../vault";
import { Family } from "./family";
import { Operator } from "./operator";

export type Scenario = readonly [
  name: string,
  description: string,
  run: (family: Family) => Promise<void>,
];

export const postgresPrograms = [
  "../postgres/server/bin/postgres",
  "../postgres/barman.zip",
  pinnedRclone,
];

/** Runs them on a lab with real restic, PostgreSQL and Barman. @returns the exit code */
export async function runScenarios(
  scenarios: readonly Scenario[],
  hasRealVault: boolean,
): Promise<number> {
  const stage = await Stage.open({ root, directory: "/run/lab" });
  const { lab } = stage;
  const context = new DrillContext(stage, (text) => process.stdout.write(text));
  const node = await HomeNode.start(lab);
  node.hasArchiveServer = true;
  const vault = hasRealVault ? await RealVault.start(lab, node) : undefined;
  const operator = await Operator.start(lab);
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
}
