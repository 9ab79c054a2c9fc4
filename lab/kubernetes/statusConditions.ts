import { isDeepStrictEqual } from "node:util";
import { type JsonObject, numberAt, objectsAt, valueAt } from "../../base/json";
import type { ApiClient } from "./apiClient";
import { type ApiObject, referenceTo } from "./apiObject";

export interface NewCondition {
  readonly type: string;
  readonly isTrue: boolean;
  readonly reason: string;
  readonly message: string;
}

/** The operators of these kinds do not say which generation a condition describes. */
const omitsGeneration = /^(postgresql\.cnpg\.io|external-secrets\.io|k8s\.mariadb\.com)\//;

/** Conditions for the status of an object. An unchanged condition keeps its transition time. */
export function ownConditions(
  object: ApiObject,
  conditions: readonly NewCondition[],
): readonly JsonObject[] {
  const observedGeneration = numberAt(object, "metadata", "generation");
  const observed = !omitsGeneration.test(object.apiVersion) && { observedGeneration };
  const existing = objectsAt(object, "status", "conditions");
  return conditions.map(({ isTrue, ...text }) => {
    const condition = { ...text, status: isTrue ? "True" : "False", ...observed };
    const lastTransitionTime = new Date().toISOString();
    const same = existing.find((present) =>
      isDeepStrictEqual({ ...present, ...condition }, present),
    );
    return same ?? { ...condition, lastTransitionTime };
  });
}

/** Changes fields of the status, unless they already have these values. */
export async function writeStatus(
  client: ApiClient,
  object: ApiObject,
  status: JsonObject,
): Promise<void> {
  const isWritten = Object.entries(status).every(([key, value]) =>
    isDeepStrictEqual(valueAt(object, "status", key), value),
  );
  if (!isWritten) await client.patch(referenceTo(object), { status }, "status");
}
