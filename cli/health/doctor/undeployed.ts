import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import type { ObjectName } from "../../../config/model/plans/plan";
import { UnavailableError } from "../../base/unavailableError";
import { nameOf, namespaceOf } from "../../stack/cluster/objects";
import type { CheckContext } from "../checks/check";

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
