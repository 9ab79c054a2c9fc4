import { runDrills } from "../../../lab/daemons/run";
import { runOnRealNode } from "../../../lab/realNode/run";
import { databases } from "./databases";
import { options } from "./deployment";
import { failures } from "./failures";
import { restores } from "./restores";
import { upgrade } from "./upgrade";

/*
 * `node start.js features/postgres/drill/main.ts [--logs <directory>]`. Each part needs those before it. Exit code 0:
 * passed; 1: failed; 3: a prerequisite is missing.
 */

// kubectl would leave its cache in the home directory.
process.env["KUBECACHEDIR"] = "/run/kubectl";

runOnRealNode(__filename, options, (stage) =>
  runDrills(stage, [databases, upgrade, failures, restores]),
);
