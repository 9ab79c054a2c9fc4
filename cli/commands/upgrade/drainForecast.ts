import type {
  Node,
  PersistentVolume,
  Pod,
  PodDisruptionBudget,
} from "../../../base/kubernetes/kinds/builtIn";
import type { NodeContext } from "../../deploy/nodes/context";
import { isMovablePrimary } from "../../deploy/nodes/postgres";
import { mayRunOn, requestOf, selects, shortages } from "../../health/pods/podFit";
import {
  controllerOf,
  isActive,
  isOfJob,
  isOfTenant,
  nameOf,
  namespaceOf,
  nodeNameOf,
  qualifiedName,
} from "../../stack/cluster/objects";

/** The objects that decide the result of a drain. */
export interface DrainObjects {
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  readonly volumes: readonly PersistentVolume[];
  readonly budgets: readonly PodDisruptionBudget[];
}

export const readDrainObjects = async ({ cluster }: NodeContext): Promise<DrainObjects> => ({
  nodes: await cluster.list("/api/v1/nodes"),
  pods: (await cluster.list("/api/v1/pods")).filter(isActive),
  volumes: await cluster.list("/api/v1/persistentvolumes"),
  budgets: await cluster.list("/apis/policy/v1/poddisruptionbudgets"),
});

/** A workload keeps a replica, restarts on another node, or waits for the drained one. */
export type Downtime = "none" | "restart" | "waits";

export interface DrainForecast {
  readonly node: string;
  /** By `<namespace>/<workload>`. */
  readonly downtimes: ReadonlyMap<string, Downtime>;
  /** Why the node cannot be drained. */
  readonly refusals: readonly string[];
}

/** The name of a ReplicaSet is that of its Deployment and a hash. */
function workloadOf(pod: Pod): string {
  const owner = controllerOf(pod);
  const name = owner?.name ?? nameOf(pod);
  const workload = owner?.kind === "ReplicaSet" ? name.replace(/-[^-]+$/, "") : name;
  return `${namespaceOf(pod)}/${workload}`;
}

const isEvicted = (pod: Pod): boolean =>
  !["DaemonSet", "Node"].includes(controllerOf(pod)?.kind ?? "");

const covers = (budget: PodDisruptionBudget, pod: Pod): boolean =>
  namespaceOf(budget) === namespaceOf(pod) && selects(budget.spec?.selector, pod);

/** Places the pods of a node on the others, the largest first. Those of tenants yield their room, and can wait. */
export function forecastDrain(
  node: string,
  { nodes, pods, volumes, budgets }: DrainObjects,
): DrainForecast {
  const podsOn = (name: string): Pod[] =>
    pods.filter((pod) => nodeNameOf(pod) === name && !isOfTenant(pod));
  const others = nodes
    .filter((candidate) => nameOf(candidate) !== node)
    .map((object) => ({ object, pods: podsOn(nameOf(object)) }));
  const remaining = others.flatMap((target) => target.pods);
  const evicted = podsOn(node)
    .filter((pod) => isEvicted(pod) && !isOfJob(pod))
    .sort((first, second) => requestOf(second, "memory") - requestOf(first, "memory"));
  const waiting: Pod[] = [];
  const refusals: string[] = [];

  for (const pod of evicted) {
    if (controllerOf(pod) === undefined) {
      refusals.push(
        `${node}: no controller would recreate the pod ${qualifiedName(pod)}. Fix: kubectl -n ${namespaceOf(pod)} delete pod ${nameOf(pod)}`,
      );
    }
    const allowed = others.filter((target) => mayRunOn(pod, target.object, target.pods, volumes));
    const destination = allowed.find(
      (target) => shortages(pod, target.object, target.pods).length === 0,
    );
    (destination?.pods ?? waiting).push(pod);
    if (destination !== undefined || allowed.length === 0) continue;
    const lacks = allowed.map(
      (target) =>
        `${nameOf(target.object)} lacks ${shortages(pod, target.object, target.pods).join(" and ")}`,
    );
    refusals.push(
      `${node}: too little room to drain it: ${lacks.join(", ")} for ${workloadOf(pod)}. Fix: lower its requests, scale a workload down for the upgrade, or add a node`,
    );
  }

  // The only node is not drained, so no budget applies.
  const applying = others.length === 0 ? [] : budgets;
  // The budget of a PostgreSQL primary allows no eviction, but the pod is a standby by then.
  const budgeted = evicted.filter((pod) => !isMovablePrimary(pod, pods));
  for (const budget of applying) {
    if (!budgeted.some((pod) => covers(budget, pod))) continue;
    const needed = Math.max(1, waiting.filter((pod) => covers(budget, pod)).length);
    const allowed = budget.status?.disruptionsAllowed ?? 0;
    if (allowed >= needed) continue;
    refusals.push(
      `${node}: the PodDisruptionBudget ${qualifiedName(budget)} allows ${allowed} of the ${needed} evictions that its drain needs. Fix: relax the budget, or change the number of replicas for the upgrade`,
    );
  }

  const downtimeOf = (pod: Pod): Downtime => {
    // One budget can cover several workloads that replace each other, such as the name servers.
    const own = budgets.filter((budget) => covers(budget, pod));
    const isReplica = (otherPod: Pod): boolean =>
      workloadOf(otherPod) === workloadOf(pod) || own.some((budget) => covers(budget, otherPod));
    if (remaining.some(isReplica)) return "none";
    return waiting.includes(pod) ? "waits" : "restart";
  };
  return {
    node,
    refusals,
    downtimes: new Map(evicted.map((pod) => [workloadOf(pod), downtimeOf(pod)])),
  };
}
