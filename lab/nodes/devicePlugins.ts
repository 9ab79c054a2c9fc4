import { objectsAt, textAt, valueAt } from "../../base/json";
import { toStrings } from "../../base/values";
import { namespace } from "../../platform/features/devices/schema";
import type { ApiClient } from "../kubernetes/apiClient";
import { isReady, referenceTo } from "../kubernetes/apiObject";
import type { Controller } from "../kubernetes/controllers";

interface Device {
  readonly name: string;
  readonly groups: readonly [{ readonly count: number }];
}

async function reconcile(client: ApiClient): Promise<void> {
  const pods = (await client.list("v1", "Pod")).filter(
    (pod) => textAt(pod, "metadata", "namespace") === namespace && isReady(pod),
  );
  for (const pod of pods) {
    const args = toStrings(objectsAt(pod, "spec", "containers")[0]?.["args"]);
    const option = (name: string): readonly string[] =>
      args.flatMap((argument) =>
        argument.startsWith(`--${name}=`) ? argument.slice(name.length + 3) : [],
      );
    const node = (await client.list("v1", "Node")).find(
      ({ metadata }) => metadata.name === textAt(pod, "spec", "nodeName"),
    );
    const missing = option("device")
      .map((text) => JSON.parse(text) as Device)
      .map(({ name, groups }) => [`${option("domain")[0]}/${name}`, `${groups[0].count}`] as const)
      .filter(([resource]) => valueAt(node, "status", "capacity", resource) === undefined);
    if (node === undefined || missing.length === 0) continue;
    const capacity = Object.fromEntries(missing);
    await client.patch(
      referenceTo(node),
      { status: { capacity, allocatable: capacity } },
      "status",
    );
  }
}

/** Each device that a pod of the plugin looks for is plugged into its simulated node. */
export const devicePlugins: Controller = { name: "device plugins (simulated)", reconcile };
