import { movePrimaries } from "./postgres";
import { kubectl } from "./programs";
import type { Stack } from "./stack";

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
