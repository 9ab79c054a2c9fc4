import { isDeepStrictEqual } from "node:util";
import { charts } from "../../catalog";
import { reloadedSources } from "../../cli/health/status/reloadedSources";
import { createdAt, findNamed } from "../../cli/stack/cluster/objects";
import { numberAt, textAt } from "../../base/json";
import type { ApiClient } from "./apiClient";
import { type ApiObject, referenceTo, uidOf } from "./apiObject";
import type { Controller } from "./controllers";

const listAll = async (client: ApiClient, apiVersion: string, kinds: readonly string[]) =>
  (await Promise.all(kinds.map((kind) => client.list(apiVersion, kind)))).flat();

const sameContent = (former: ApiObject, current: ApiObject): boolean =>
  former === current ||
  ["data", "binaryData"].every((key) => isDeepStrictEqual(former[key], current[key]));

async function restartUsers(client: ApiClient, changed: ApiObject, isNew: boolean): Promise<void> {
  const { kind, name, namespace } = referenceTo(changed);
  for (const workload of await listAll(client, "apps/v1", [
    "Deployment",
    "StatefulSet",
    "DaemonSet",
  ])) {
    const isUser =
      referenceTo(workload).namespace === namespace &&
      reloadedSources(workload).some((source) => source.kind === kind && source.name === name);
    // Reloader has handled a new object before a deployment creates its workload.
    if (!isUser || (isNew && createdAt(workload) >= createdAt(changed))) continue;
    const version = textAt(changed, "metadata", "resourceVersion");
    const annotations = { "reloader.stakater.com/last-reloaded-from": `${name} ${version}` };
    await client.patch(referenceTo(workload), {
      spec: { template: { metadata: { annotations } } },
    });
  }
}

/** Restarts the workloads whose Secrets or ConfigMaps change. Like Reloader, it misses a change while its pod is down. */
export function simulatedReloader(): Controller {
  /** By UID. */
  let seen: ReadonlyMap<string, ApiObject> | undefined;
  const reconcile = async (client: ApiClient): Promise<void> => {
    const { namespace, release } = charts.reloader;
    const own = findNamed(await client.list("apps/v1", "Deployment", { namespace }), release);
    if (numberAt(own, "status", "readyReplicas") === 0) {
      seen = undefined;
      return;
    }
    const objects = await listAll(client, "v1", ["Secret", "ConfigMap"]);
    const current = new Map(objects.map((object) => [uidOf(object), object]));
    for (const object of objects) {
      const former = (seen ?? current).get(uidOf(object));
      if (former === undefined || !sameContent(former, object))
        await restartUsers(client, object, former === undefined);
    }
    seen = current;
  };
  return { name: "reloader (simulated)", reconcile };
}
