import { missingPrerequisites, type Needs } from "../../grounds/daemons/prerequisites";
import { keepLogs, runDrills } from "../../grounds/daemons/run";
import { envoyDirectory } from "../../grounds/gateway/envoyFiles";
import { GatewayStage } from "../../grounds/gateway/stage";
import { runWithCgroups } from "../../grounds/realNode/run";
import type { Drill } from "../../harness/drill";
import { idleConnections, transfers } from "./load";
import { routing } from "./routing";

/*
 * `node start.js drills/network/gateway/main.ts [--only <scenario>] [--logs <directory>]`: the drill of the Gateway.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const needs: Needs = { programs: ["gateway-translator", "envoy", "helm"] };

const drills: readonly Drill<GatewayStage>[] = [
  routing,
  idleConnections,
  // Last: without cgroup v1, it ends the run.
  transfers,
];

runWithCgroups(
  __filename,
  () => [
    ...missingPrerequisites(needs),
    ...(process.getuid?.() === 0 ? [] : ["cgroups: only root can create them; run as root"]),
  ],
  [],
  async (cgroups) =>
    runDrills(await GatewayStage.open(cgroups), drills).finally(() => {
      keepLogs(envoyDirectory);
    }),
);
