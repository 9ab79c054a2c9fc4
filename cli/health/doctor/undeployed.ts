import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import type { ObjectName } from "../../../config/model/plans/plan";
import { UnavailableError } from "../../base/unavailableError";
import { nameOf, namespaceOf } from "../../stack/cluster/objects";
import type { CheckContext } from "../checks/check";
import type { CheckResult } from "../checks/runChecks";
import { hasDeployedCluster } from "./deployedCluster";

/** Whether the state lacks an object, so that the next deployment creates it. An unreadable state lacks none. */
export async function isUndeployed({ state }: CheckContext, wanted: ObjectName): Promise<boolean> {
  const isWanted = (object: KubernetesObject): boolean =>
    object.kind === wanted.kind &&
    namespaceOf(object) === wanted.namespace &&
    nameOf(object) === wanted.name;
  try {
    const { deployment } = await state.overview();
    return !deployment.resources.some(({ inputs = {} }) => isWanted(inputs));
  } catch (error) {
    if (error instanceof UnavailableError) return false;
    throw error;
  }
}

/** Before the first deployment there is no data, so a bucket that is not set is only a warning. */
export async function withUnsetBuckets(
  { state }: Pick<CheckContext, "state">,
  results: readonly CheckResult[],
): Promise<readonly CheckResult[]> {
  if (!results.some(({ isUnset }) => isUnset)) return results;
  // An unreadable state can have a cluster.
  if (await hasDeployedCluster(state).catch(() => true)) return results;
  return results.map((result) => (result.isUnset ? { ...result, outcome: "warning" } : result));
}
