import { controllerOf, isActive, isOfTenant, nodeNameOf } from "../../stack/cluster/objects";
import { movePrimaries } from "./postgres";
import { kubectl } from "./programs";
import type { Stack } from "../../stack/cluster/administrator";

/** kubectl refuses a pod without a controller. That protects the owner's pods, and must not hold for a tenant's. */
async function mayForce({ api }: Stack, nodeName: string): Promise<boolean> {
  const pods = (await api.list("/api/v1/pods")).filter((pod) => nodeNameOf(pod) === nodeName);
  const unmanaged = pods.filter((pod) => isActive(pod) && controllerOf(pod) === undefined);
  return pods.some(isOfTenant) && unmanaged.every(isOfTenant);
}

/** Moves PostgreSQL primaries off a node, cordons it, and evicts its pods as their disruption budgets allow. */
export async function drain(stack: Stack, nodeName: string): Promise<void> {
  await movePrimaries(stack, nodeName);
  stack.log(`  draining ${nodeName} …`);
  const timeout = `--timeout=${stack.settings.cluster.gate.timeoutSeconds}s`;
  await kubectl(stack, [
    "drain",
    nodeName,
    "--ignore-daemonsets",
    "--delete-emptydir-data",
    ...((await mayForce(stack, nodeName)) ? ["--force"] : []),
    timeout,
  ]);
}

export async function uncordon({ api }: Stack, nodeName: string): Promise<void> {
  await api.ask({
    method: "PATCH",
    path: `/api/v1/nodes/${nodeName}`,
    body: { spec: { unschedulable: null } },
    contentType: "application/merge-patch+json",
  });
}
