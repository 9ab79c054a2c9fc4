import { type Json, textAt } from "../../base/json";
import { resourceType } from "../../base/pulumi/resourceTypes";

/*
 * Only the PersistentAuth of a cluster that began after release 0.7.0 has the output `beganAfter`. That component
 * outlives `hybrid destroy`, and every restore takes it along, also one into another stack.
 */

/**
 * `older` if the cluster began with release 0.7.0 or earlier.
 *
 * @param resources of the state; undefined if it cannot be read
 */
export function clusterAge(resources: readonly Json[] | undefined): "new" | "older" | "unknown" {
  if (resources === undefined) return "unknown";
  const lacksMark = resources
    .filter((resource) => textAt(resource, "type") === resourceType.persistentAuth)
    .some((auth) => textAt(auth, "outputs", "beganAfter") === "");
  // The engine saves outputs in a step of their own, which a killed first deployment can miss.
  const hasKeys = resources.some((resource) => textAt(resource, "type").startsWith("random:"));
  return lacksMark && hasKeys ? "older" : "new";
}

/** The value of `beganAfter` in the next state. */
export const markOf = (resources: readonly Json[]): string | undefined =>
  clusterAge(resources) === "new" ? "0.7.0" : undefined;
