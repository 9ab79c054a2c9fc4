import { entry } from "./entry";
import { drills } from "./registry";
import { buildTools, talosNodes } from "./tools";

/* `make setup` builds the tools of all drills, except the Talos nodes: only Debian has their packages. */

entry(async (signal) => {
  const tools = new Set(drills.flatMap((drill) => drill.tools));
  for (const node of Object.keys(talosNodes)) tools.delete(node);
  return (await buildTools([...tools], "make setup", signal)) ? 0 : 1;
});
