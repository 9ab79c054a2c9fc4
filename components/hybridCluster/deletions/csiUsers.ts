import { charts } from "../../../catalog";
import { type JsonObject, objectsAt } from "../../../base/json";
import type { Node, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { eligibleNodes, schedulerView, toleratedNodes } from "../../../base/scheduling";
import type { Connection } from "../../shared/kubernetes/connection";
import { secretsStoreDriver } from "../../../catalog/secretsStoreCsi";

/* Only the Secrets Store CSI driver of its node can unmount a pod's files. Without it, the pod never ends. */

/** The values below `linux` that decide on which nodes the driver runs. */
export const placementKeys = ["enabled", "nodeSelector", "affinity", "tolerations"] as const;

/** The placement of a driver that is removed. */
export const nowhere: JsonObject = { enabled: false };

/** The controller adds their tolerations to each pod of a DaemonSet. */
const conditionTaints =
  /^node\.kubernetes\.io\/(not-ready|unreachable|unschedulable|(disk|memory|pid)-pressure)$/;

const isTerminating = (pod: Pod): boolean => Boolean(pod.metadata?.deletionTimestamp);

function needsDriver(pod: Pod): boolean {
  const volumes = pod.spec?.volumes ?? [];
  const hasVolume = volumes.some(({ csi }) => csi?.driver === secretsStoreDriver);
  const hasStopped = ["Succeeded", "Failed"].includes(pod.status?.phase ?? "");
  // A finished pod is deleted at once. A terminating one gets that phase before its volumes are unmounted.
  return hasVolume && (!hasStopped || isTerminating(pod));
}

function nodesWithoutDriver(nodes: readonly Node[], placement: JsonObject): readonly string[] {
  const { tolerations } = charts.secretsStoreCsi.defaults.linux;
  const podSpec = { tolerations, ...placement };
  const all = nodes.map(schedulerView).map((node) => ({
    ...node,
    taints: node.taints.filter(({ key }) => !conditionTaints.test(key)),
  }));
  const kept = eligibleNodes(podSpec, toleratedNodes(podSpec, all));
  return all.filter((node) => !kept.includes(node)).map(({ name }) => name);
}

function labelOf(pod: Pod): string {
  const { namespace = "", name = "" } = pod.metadata ?? {};
  const state = isTerminating(pod) ? " (terminating)" : "";
  return `${namespace}/${name}${state}`;
}

/** The pods that need the driver, and would not have it with this placement. */
export async function podsLosingDriver(
  api: Pick<Connection, "ask">,
  placement: JsonObject,
): Promise<readonly string[]> {
  const list = async (path: string): Promise<JsonObject[]> =>
    objectsAt(await api.ask({ method: "GET", path }), "items");
  const pods: readonly Pod[] = await list("/api/v1/pods");
  const users = pods.filter(needsDriver);
  if (placement["enabled"] === false) return users.map(labelOf);
  const lost = nodesWithoutDriver(await list("/api/v1/nodes"), placement);
  return users.filter((pod) => lost.includes(pod.spec?.nodeName ?? "")).map(labelOf);
}
