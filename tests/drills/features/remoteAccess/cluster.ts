import { workDirectory } from "../../grounds/cilium/sandbox";
import { CiliumStage } from "../../grounds/cilium/stage";
import { runInside } from "../../grounds/daemons/inside";
import { argumentOf, keepLogs, runDrills } from "../../grounds/daemons/run";
import { scan } from "./devices";
import { scenarios } from "./scenarios";
import { createProject, render, type Shape } from "./stack";

/* One shape of the drill, in namespaces of its own. main.ts starts it. */

async function main(): Promise<number> {
  const shape = argumentOf("example") as Shape;
  console.log(`${shape}: adding the devices, and starting the network …`);
  const scanned = await scan((await createProject(shape)).get("friend") ?? "");
  const stage = await CiliumStage.open(await render(shape), argumentOf("cgroup") ?? "");
  return runDrills(stage, await scenarios(shape, scanned));
}

runInside(
  __filename,
  () => [],
  () =>
    main().finally(() => {
      keepLogs(workDirectory);
    }),
);
