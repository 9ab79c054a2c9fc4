import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { runDrills } from "../../grounds/daemons/run";
import { drills, proxyNeeds } from "./drills";
import { ProxyStage } from "./stage";

/*
 * `node start.js tests/drills/network/proxy/main.ts [--only <part of a name>] [--report <file>]`: the drill of the proxy
 * in front of the model server. Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

runInside(
  __filename,
  () => missingPrerequisites(proxyNeeds),
  async () => {
    const stage = new ProxyStage();
    await stage.modelServer.start();
    return runDrills(stage, drills);
  },
);
