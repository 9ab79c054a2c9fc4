import { podDirectory } from "../../grounds/daemons/container";
import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { keepLogs, runDrills } from "../../grounds/daemons/run";
import { drills, registryNeeds } from "./drills";
import { RegistryStage } from "./stage";

/*
 * `node start.js tests/drills/apps/registry/main.ts [--only <part of a name>] [--logs <directory>]`: the drill of
 * the ready-made registry. Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

runInside(
  __filename,
  () => missingPrerequisites(registryNeeds),
  async () => {
    const code = await runDrills(await RegistryStage.open(), drills);
    keepLogs(podDirectory);
    return code;
  },
);
