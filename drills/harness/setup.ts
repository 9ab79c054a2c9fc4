import { entry } from "./entry";
import { drills } from "./registry";
import { buildTools } from "./tools";

/* `make setup` builds the tools of all drills, except the Talos nodes: only Debian has their packages. */

entry(async (signal) => {
  const tools = new Set(drills.flatMap((drill) => drill.tools));
  for (const node of ["talos-vm", "talos-container"]) tools.delete(node);
  return (await buildTools([...tools], "make setup", signal)) ? 0 : 1;
});
