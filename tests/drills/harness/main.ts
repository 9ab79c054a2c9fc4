import { table } from "../../../cli/base/terminal/table";
import { downloadsVariable } from "../../../base/render/downloads";
import { program } from "../../../base/root";
import { formatTiming } from "../../../lab/controlPlane/timing";
import { runDrills } from "../grounds/daemons/run";
import { entry } from "./entry";
import { drills, drillsNamed } from "./registry";
import { withStage } from "../grounds/cluster/stage";
import { prepareTools } from "./tools";
import { hasMountNamespace, mountNamespaceCommand, withDeclaredTools } from "./declaredTools";

/* `make drill [NAME=<name>]`: lists the drills, or runs one on a lab of its own. It records nothing. */

// The manual's examples name real charts.
process.env[downloadsVariable] ??= "local";
// A drill's owner works on a laptop, and keeps backups in a folder. The drill `pipelines` sets the variable itself.
delete process.env["CI"];

entry(async (signal) => {
  const [, , name] = process.argv;
  if (name === undefined) {
    const groups = new Set(drills.flatMap(({ group }) => group ?? []));
    const secondTier = drills.flatMap(({ name, dueAfter }) => (dueAfter ? [[name, dueAfter]] : []));
    console.log(`${table(drills.map((drill) => [drill.name, drill.description]))}\n`);
    console.log(`The second tier. Each is due after a change of:\n${table(secondTier)}\n`);
    console.log(`  make drill NAME=<name>, or a group: ${[...groups].join(", ")}`);
    return 0;
  }
  const [command, ...args] = hasMountNamespace() ? [] : mountNamespaceCommand();
  if (command !== undefined) {
    const again = [process.execPath, ...program("tests/drills/harness/main.ts"), name];
    process.execve?.(command, [command, ...args, ...again], process.env);
  }
  const codes: number[] = [];
  for (const drill of drillsNamed(name)) {
    await prepareTools(drill, signal);
    console.log(formatTiming("fast"));
    const code = await withStage(drill.name, signal, (stage) =>
      withDeclaredTools(drill, () => runDrills(stage, [drill])),
    );
    codes.push(code);
  }
  return codes.includes(1) ? 1 : Math.max(...codes);
});
