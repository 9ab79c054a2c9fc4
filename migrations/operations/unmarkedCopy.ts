import { type Json, textAt, valueAt } from "../../base/json";

/* An interrupted `hybrid app copy` of 0.4.0. It has left only its pod beside a stopped workload, and may have moved files. */

/** Later pods add the id of their command. */
export const unmarkedCopyPod = "hybrid-copy";

/** The mark that today's copy would have left, with an unknown volume. Undefined if there is no such copy. */
export function markOfUnmarkedCopy(
  workload: Json | undefined,
  pods: readonly Json[],
): { readonly incomplete: string } | undefined {
  const isStopped =
    valueAt(workload, "spec", "replicas") === 0 || valueAt(workload, "spec", "suspend") === true;
  const hasPod = pods.some((pod) => textAt(pod, "metadata", "name") === unmarkedCopyPod);
  return isStopped && hasPod ? { incomplete: "" } : undefined;
}
