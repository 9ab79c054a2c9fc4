import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { keepLogs, options, runDrills } from "../../grounds/daemons/run";
import { nodesDirectory } from "./checks";
import { drills, talosNeeds } from "./drills";
import { furtherDisks } from "./furtherDisks";
import { openLan } from "./lan";
import { missingOfGivenTalos } from "./programs";

/*
 * `node start.js tests/drills/nodes/talos/main.ts [--only <scenario>] [--release] [--logs <directory>]`: the drill of a real Talos
 * node. With `--release`, the node keeps the size of EPHEMERAL that 0.3.0 renders, and the drill fails.
 */

runInside(
  __filename,
  () => [...missingOfGivenTalos(), ...missingPrerequisites(talosNeeds)],
  async () => {
    const isAlone = options.only === furtherDisks.name;
    await openLan(!isAlone);
    const chosen = isAlone ? [furtherDisks] : drills;
    const code = await runDrills(new AbortController(), chosen);
    keepLogs(nodesDirectory);
    return code;
  },
);
