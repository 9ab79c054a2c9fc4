import { table } from "../../cli/base/terminal/table";
import { formatTiming } from "../../lab/controlPlane/timing";
import { runDrills } from "../grounds/daemons/run";
import { entry } from "./entry";
import { drills, drillsNamed } from "./registry";
import { withStage } from "../grounds/cluster/stage";
import { prepareTools } from "./tools";

/* `make drill [NAME=<name>]`: lists the drills, or runs one on a lab of its own. It records nothing. */

entry(async (signal) => {
  const [, , name] = process.argv;
  if (name === undefined) {
    const groups = new Set(drills.flatMap(({ group }) => group ?? []));
    console.log(`${table(drills.map((drill) => [drill.name, drill.description]))}\n`);
    console.log(`  make drill NAME=<name>, or a group: ${[...groups].join(", ")}`);
    return 0;
  }
  const codes: number[] = [];
  for (const drill of drillsNamed(name)) {
    await prepareTools(drill, signal);
    console.log(formatTiming("fast"));
    codes.push(await withStage(drill.name, signal, (stage) => runDrills(stage, [drill])));
  }
  return codes.includes(1) ? 1 : Math.max(...codes);
});
