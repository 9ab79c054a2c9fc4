import { missingPrerequisites, type Needs } from "../../grounds/daemons/prerequisites";
import { keepLogs, runDrills } from "../../grounds/daemons/run";
import { envoyDirectory } from "../../grounds/gateway/envoyFiles";
import { GatewayStage } from "../../grounds/gateway/stage";
import { runWithCgroups } from "../../grounds/realNode/run";
import type { Drill } from "../../harness/drill";
import { idleConnections, transfers } from "./load";
import { headers } from "./headers";
import { health, proberPackage } from "./health";
import { protocols } from "./protocols";
import { routing } from "./routing";
import { tenantRoutes } from "./tenantRoutes";

/*
 * `node start.js tests/drills/network/gateway/main.ts [--only <scenario>] [--logs <directory>]`: the drill of the Gateway.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const needs: Needs = {
  commands: { nginx: "nginx", nsenter: "util-linux" },
  programs: ["gateway-translator", "envoy", "helm", "kube-apiserver", "kubectl", "talos-config"],
};

const drills: readonly Drill<GatewayStage>[] = [
  routing,
  headers,
  protocols,
  tenantRoutes,
  health,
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
  [proberPackage],
  async (cgroups) =>
    runDrills(await GatewayStage.open(cgroups), drills).finally(() => {
      keepLogs(envoyDirectory);
    }),
);
