import { options as runOptions, runDrills } from "../../grounds/daemons/run";
import { runOnRealNode } from "../../grounds/realNode/run";
import { cordon } from "./cordon";
import { databases } from "./databases";
import { plainDrain } from "./drain";
import { options } from "../../grounds/realNode/postgres/deployment";
import { failures } from "./failures";
import { recorded, recordTo } from "./recorded";
import { restores } from "./restores";
import { upgrade } from "./upgrade";

/*
 * `node start.js tests/drills/features/postgres/main.ts [--logs <directory>] [--record <directory>]`. Each part needs those
 * before it, except for `--only drain`, `--only cordon` and `--only recorded`.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

// kubectl would leave its cache in the home directory.
process.env["KUBECACHEDIR"] = "/run/kubectl";

const { record } = runOptions;
const drills =
  record === undefined
    ? [databases, upgrade, failures, plainDrain, cordon, restores, recorded]
    : [recordTo(record)];

runOnRealNode(__filename, options, (stage) => runDrills(stage, drills));
