import type { ObjectName } from "../../../config/model/features/plan";
import { type Json, textAt } from "../../../config/base/json";
import { UnavailableError } from "../../base/unavailableError";
import type { CheckContext } from "../checks/check";

/** Whether the state lacks an object, so that the next deployment creates it. An unreadable state lacks none. */
export async function isUndeployed({ state }: CheckContext, wanted: ObjectName): Promise<boolean> {
  const isWanted = (object: Json): boolean =>
    textAt(object, "kind") === wanted.kind &&
    textAt(object, "metadata", "namespace") === wanted.namespace &&
    textAt(object, "metadata", "name") === wanted.name;
  try {
    const { deployment } = await state.overview();
    return !deployment.resources.some(({ inputs = {} }) => isWanted(inputs as Json));
  } catch (error) {
    if (error instanceof UnavailableError) return false;
    throw error;
  }
}
