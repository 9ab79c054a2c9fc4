import { type Json, type JsonObject, objectsAt, textAt, valueAt } from "../../../config/json";
import { tenantBackupClass, tenantPriorityClass } from "../../../config/tenantLabel";

export const nameOf = (object: Json | undefined): string => textAt(object, "metadata", "name");
export const namespaceOf = (object: Json): string => textAt(object, "metadata", "namespace");
export const qualifiedName = (object: Json): string => `${namespaceOf(object)}/${nameOf(object)}`;
export const nodeNameOf = (pod: Json): string => textAt(pod, "spec", "nodeName");
export const labelOf = (object: Json, key: string): string =>
  textAt(object, "metadata", "labels", key);
export const isCordoned = (node: Json): boolean => valueAt(node, "spec", "unschedulable") === true;

/** The claims that a pod, or the template of one, mounts. */
export const claimNamesOf = (pod: Json): readonly string[] =>
  objectsAt(pod, "spec", "volumes")
    .map((volume) => textAt(volume, "persistentVolumeClaim", "claimName"))
    .filter(Boolean);

/** The owner reference of the controller that recreates a pod. */
export const controllerOf = (pod: Json): Json | undefined =>
  objectsAt(pod, "metadata", "ownerReferences").find(({ controller }) => controller === true);

export const isOfJob = (pod: Json): boolean => textAt(controllerOf(pod), "kind") === "Job";

/** Maintenance neither waits for such a pod nor trusts its labels: a tenant could block every upgrade. */
export const isOfTenant = (pod: Json): boolean =>
  [tenantPriorityClass, tenantBackupClass].some(
    (name) => name === textAt(pod, "spec", "priorityClassName"),
  );

/** Whether a pod has neither ended nor been deleted. */
export const isActive = (pod: Json): boolean =>
  !["Succeeded", "Failed"].includes(textAt(pod, "status", "phase")) &&
  textAt(pod, "metadata", "deletionTimestamp") === "";

/** The PostgreSQL clusters of all namespaces. */
export const databasesPath = "/apis/postgresql.cnpg.io/v1/clusters";

export const conditionOf = (object: Json | undefined, type: string): JsonObject | undefined =>
  objectsAt(object, "status", "conditions").find((condition) => condition["type"] === type);

/** The `InternalIP` of a VPS is its public address. */
export const nodeAddressOf = (node: Json | undefined, type = "InternalIP"): string =>
  textAt(
    objectsAt(node, "status", "addresses").find((one) => one["type"] === type),
    "address",
  );
