import {
  type Json,
  objectAt,
  objectsAt,
  templateText,
  textAt,
  valueAt,
} from "../../../config/base/json";
import type {
  OwnerReference,
  PersistentVolume,
  PersistentVolumeClaim,
} from "../../../config/base/kubernetes/kinds/builtIn";
import type { Condition } from "../../../config/base/kubernetes/kinds/live";
import {
  tenantBackupClass,
  tenantPriorityClass,
} from "../../../config/base/kubernetes/tenantLabel";

export const nameOf = (object: Json | undefined): string => textAt(object, "metadata", "name");
export const namespaceOf = (object: Json): string => textAt(object, "metadata", "namespace");
export const qualifiedName = (object: Json): string => `${namespaceOf(object)}/${nameOf(object)}`;
export const nodeNameOf = (pod: Json): string => textAt(pod, "spec", "nodeName");
export const labelOf = (object: Json | undefined, key: string): string =>
  textAt(object, "metadata", "labels", key);
export const annotationOf = (object: Json | undefined, key: string): string =>
  textAt(object, "metadata", "annotations", key);
export const uidOf = (object: Json): string => textAt(object, "metadata", "uid");
export const createdAt = (object: Json): string => textAt(object, "metadata", "creationTimestamp");
export const isDeleted = (object: Json | undefined): boolean =>
  textAt(object, "metadata", "deletionTimestamp") !== "";
export const phaseOf = (object: Json | undefined): string => textAt(object, "status", "phase");
export const hasEnded = (pod: Json): boolean => ["Succeeded", "Failed"].includes(phaseOf(pod));
export const isCordoned = (node: Json): boolean => valueAt(node, "spec", "unschedulable") === true;

export const secretText = (secret: Json | undefined, key: string): string =>
  Buffer.from(textAt(secret, "data", key), "base64").toString();

export const findNamed = <One extends Json>(objects: readonly One[], name: string) =>
  objects.find((one) => nameOf(one) === name);

/** The last of those with the latest time. @param timeOf ISO 8601, in UTC */
export const newestBy = <One>(all: readonly One[], timeOf: (one: One) => string): One | undefined =>
  all.toSorted((one, other) => timeOf(one).localeCompare(timeOf(other))).at(-1);

/** `matchLabels` of a label selector, as a query takes them. */
export const selectorOf = (selector: Json | undefined): string =>
  Object.entries(objectAt(selector, "matchLabels"))
    .map(([key, value]) => `${key}=${templateText(value)}`)
    .join(",");

/** The claims that a pod, or the template of one, mounts. */
export const claimNamesOf = (pod: Json): readonly string[] =>
  objectsAt(pod, "spec", "volumes")
    .map((volume) => textAt(volume, "persistentVolumeClaim", "claimName"))
    .filter(Boolean);

export const storageClassOf = (
  claimOrVolume: PersistentVolumeClaim | PersistentVolume | undefined,
): string => claimOrVolume?.spec?.storageClassName ?? "";

/** The name of the PersistentVolume of a claim; empty until it has one. */
export const volumeNameOf = (claim: PersistentVolumeClaim): string => claim.spec?.volumeName ?? "";

/** The size that a claim requests, such as `10Gi`. */
export const requestedSize = (claim: Json | undefined): string =>
  textAt(claim, "spec", "resources", "requests", "storage");

export const attachmentsPath = "/apis/storage.k8s.io/v1/volumeattachments";

/** The name of the PersistentVolume of a VolumeAttachment. */
export const attachedVolumeOf = (attachment: Json): string =>
  textAt(attachment, "spec", "source", "persistentVolumeName");

/** The owner reference of the controller that recreates a pod. */
export const controllerOf = (pod: Json): OwnerReference | undefined =>
  objectsAt(pod, "metadata", "ownerReferences").find(({ controller }) => controller === true);

export const isOfJob = (pod: Json): boolean => textAt(controllerOf(pod), "kind") === "Job";

/** Maintenance neither waits for such a pod nor trusts its labels: a tenant could block every upgrade. */
export const isOfTenant = (pod: Json): boolean =>
  [tenantPriorityClass, tenantBackupClass].some(
    (name) => name === textAt(pod, "spec", "priorityClassName"),
  );

/** Whether a pod has neither ended nor been deleted. */
export const isActive = (pod: Json): boolean => !hasEnded(pod) && !isDeleted(pod);

/** The PostgreSQL clusters of all namespaces. */
export const databasesPath = "/apis/postgresql.cnpg.io/v1/clusters";

export const conditionOf = (object: Json | undefined, type: string): Condition | undefined =>
  objectsAt(object, "status", "conditions").find((condition) => condition["type"] === type);

export const hasCondition = (object: Json | undefined, type: string, status = "True"): boolean =>
  textAt(conditionOf(object, type), "status") === status;

/** The `InternalIP` of a VPS is its public address. */
export const nodeAddressOf = (node: Json | undefined, type = "InternalIP"): string =>
  textAt(
    objectsAt(node, "status", "addresses").find((one) => one["type"] === type),
    "address",
  );
