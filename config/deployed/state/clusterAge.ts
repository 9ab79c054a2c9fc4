import { type JsonObject, textAt } from "../../base/json";
import { resourceType } from "../../base/pulumi/resourceTypes";

/**
 * An input that PersistentAuth gets only at its creation. That component outlives `hybrid destroy`, and every restore
 * takes it along, also one into another stack.
 */
export const newClusterMark = { beganAfter: "0.7.0" } as const;

/**
 * `older` if the cluster began with release 0.7.0 or earlier.
 *
 * @param resources of the exported state; undefined if it cannot be read
 */
export function clusterAge(
  resources: readonly JsonObject[] | undefined,
): "new" | "older" | "unknown" {
  if (resources === undefined) return "unknown";
  const lacksMark = resources
    .filter(({ type }) => type === resourceType.persistentAuth)
    .some((auth) => textAt(auth, "inputs", "beganAfter") === "");
  return lacksMark ? "older" : "new";
}
