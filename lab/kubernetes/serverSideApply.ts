import { randomBytes } from "node:crypto";
import {
  ApiError,
  isNotFound,
  UnreachableError,
} from "../../components/shared/kubernetes/connection";
import { textAt } from "../../base/json";
import type { Properties } from "../../simulation/plugins/values";
import { type ApiClient, UnknownKindError } from "./apiClient";
import { annotationOf, type ApiObject, referenceTo } from "./apiObject";

/* Field managers, conflicts and dry runs of the official provider. */

/** The output in which the state stores the field manager of an object. */
export const managerKey = "__fieldManager";

export const randomManager = (): string => `pulumi-kubernetes-${randomBytes(4).toString("hex")}`;

/** @param outputs of the object in the state; undefined for a creation */
export const managerOf = (object: ApiObject, outputs?: Properties): string =>
  annotationOf(object, "pulumi.com/patchFieldManager") ||
  // The objects of a recorded state without this output have the default manager.
  (outputs === undefined ? randomManager() : textAt(outputs, managerKey) || "pulumi-kubernetes");

/** Whether an apply takes fields from other managers. An annotation cannot switch the provider's setting off. */
export const isForced = (object: ApiObject, config: Properties): boolean =>
  annotationOf(object, "pulumi.com/patchForce") === "true" || config["enablePatchForce"] === "true";

/** Gives up the fields of a manager. The API server removes those that no other manager has. */
export async function relinquish(
  client: ApiClient,
  object: ApiObject,
  manager: string,
): Promise<void> {
  const { apiVersion, kind, name, namespace } = referenceTo(object);
  await client.apply({ apiVersion, kind, metadata: { name } }, { manager, namespace });
}

/** A preview passes without a cluster, and before the kind or the namespace of an object exists. */
function skipUnavailable(error: unknown): void {
  const isUnavailable =
    error instanceof UnreachableError ||
    error instanceof UnknownKindError ||
    isNotFound(error) ||
    (error instanceof ApiError && error.reason === "Forbidden");
  if (!isUnavailable) throw error;
}

/**
 * Previews a creation. That of a replacement is applied to the existing object, and only an immutable field
 * causes a second attempt with another name.
 */
export async function previewCreation(client: ApiClient, object: ApiObject): Promise<void> {
  const options = { manager: managerOf(object), takesOver: true, isDryRun: true };
  await client
    .apply(object, options)
    .catch((error: unknown) => {
      if (!(error instanceof ApiError) || !error.message.includes("field is immutable"))
        throw error;
      const name = `${object.metadata.name.slice(0, 58)}${randomBytes(3).toString("hex").slice(1)}`;
      return client.apply({ ...object, metadata: { ...object.metadata, name } }, options);
    })
    .catch(skipUnavailable);
}

export async function previewUpdate(
  client: ApiClient,
  object: ApiObject,
  outputs: Properties,
  config: Properties,
): Promise<void> {
  const manager = managerOf(object, outputs);
  await client
    .apply(object, { manager, takesOver: isForced(object, config), isDryRun: true })
    .catch(skipUnavailable);
}
