import { controllerOf, isActive, isOfTenant, nodeNameOf } from "../../stack/cluster/objects";
import type { NodeContext } from "./context";
import { prepareNodes } from "./preparation";
import { kubectl } from "./programs";

/** kubectl refuses a pod without a controller. That protects the owner's pods, and must not hold for a tenant's. */
async function mayForce({ cluster }: NodeContext, nodeName: string): Promise<boolean> {
  const pods = (await cluster.list("/api/v1/pods")).filter((pod) => nodeNameOf(pod) === nodeName);
  const unmanaged = pods.filter((pod) => isActive(pod) && controllerOf(pod) === undefined);
  return pods.some(isOfTenant) && unmanaged.every(isOfTenant);
}

/** Prepares a node, cordons it, and evicts its pods as their disruption budgets allow. */
export async function drain(context: NodeContext, nodeName: string): Promise<void> {
  await prepareNodes(context, [nodeName], "maintenance");
  context.progress.say(`  draining ${nodeName} …`);
  const timeout = `--timeout=${context.settings.cluster.gate.timeoutSeconds}s`;
  await kubectl(context, [
    "drain",
    nodeName,
    "--ignore-daemonsets",
    "--delete-emptydir-data",
    ...((await mayForce(context, nodeName)) ? ["--force"] : []),
    timeout,
  ]);
}
