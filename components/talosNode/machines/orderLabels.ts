import { valueAt } from "../../../base/values";
import { replacedNode } from "../../../config/run/replaceRun";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { hasEngine } from "../../../base/pulumi/run";
import { isInsideLab, isOfflineRun } from "../../../config/run/simulatedRun";
import { deployedResources } from "../../../base/pulumi/stackState";
import {
  deployedOrderLabels,
  deployedServer,
  orderLabels,
  statedOrderLabels,
} from "../../../config/model/cost/serverOrder";
import { today } from "../../../config/problems/exemption";
import type { VpsNodeSettings } from "../../../config/sections/settings";

/**
 * The labels that decide the price of a node's server.
 *
 * Only the engine knows whether it creates a server, as after `--replace` or `--refresh`. So the program offers today as
 * the day of the creation, and `ignoredOrderLabels` keeps that label from a server that exists or is imported.
 */
export async function serverOrderLabels(
  node: VpsNodeSettings,
): Promise<Readonly<Record<string, string>>> {
  if (!hasEngine() || isOfflineRun("empty") || isOfflineRun("base")) return statedOrderLabels(node);
  const resources = Object.values(await deployedResources());
  const hasServers = resources.some((entry) => valueAt(entry, "type") === resourceType.server);
  // The first servers of a lab stand for those that the owner has.
  if (isInsideLab() && !hasServers) return statedOrderLabels(node);
  const deployed = deployedServer(resources, node.name);
  const labels = deployedOrderLabels(node, deployed, today());
  // The engine cannot ignore a key of a map that the state lacks.
  const hasLabels = Object.keys(valueAt(deployed, "labels") ?? {}).length > 0;
  return hasLabels ? { ...labels, [orderLabels.created]: today() } : labels;
}

/** For `ignoreChanges` of the server. */
export const ignoredOrderLabels = ({ name }: VpsNodeSettings): readonly string[] =>
  replacedNode() === name ? [] : [`labels["${orderLabels.created}"]`];
