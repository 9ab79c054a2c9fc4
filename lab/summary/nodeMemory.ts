import { claimedGib } from "../../config/model/cost/quantity";
import { type JsonObject, objectsAt, textAt } from "../../base/json";
import type { ApiObject } from "../kubernetes/apiObject";

/** Memory of a node's pods, and the memory that the scheduler may give to them. */
export interface NodeMemory {
  readonly requestsMiB: number;
  readonly limitsMiB: number;
  readonly allocatableMiB: number;
}

type Kind = "requests" | "limits";

const toMiB = (quantity: string): number => Math.round(1_024 * (claimedGib(quantity) ?? 0));

/** Init containers run one after the other before the main containers, unless they are sidecars. */
function podMemory(pod: ApiObject, kind: Kind): number {
  const memoryOf = (container: JsonObject): number =>
    toMiB(textAt(container, "resources", kind, "memory"));
  const init = objectsAt(pod, "spec", "initContainers");
  const sidecars = init.filter(({ restartPolicy }) => restartPolicy === "Always");
  const running = [...objectsAt(pod, "spec", "containers"), ...sidecars];
  return Math.max(
    running.reduce((sum, container) => sum + memoryOf(container), 0),
    ...init.map(memoryOf),
  );
}

/** Sums the pods on a node that have not ended. */
export function nodeMemory(node: ApiObject, pods: readonly ApiObject[]): NodeMemory {
  const own = pods
    .filter((pod) => textAt(pod, "spec", "nodeName") === node.metadata.name)
    .filter((pod) => !["Succeeded", "Failed"].includes(textAt(pod, "status", "phase")));
  const total = (kind: Kind): number => own.reduce((sum, pod) => sum + podMemory(pod, kind), 0);
  return {
    requestsMiB: total("requests"),
    limitsMiB: total("limits"),
    allocatableMiB: toMiB(textAt(node, "status", "allocatable", "memory")),
  };
}
