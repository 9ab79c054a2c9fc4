import type { JsonObject } from "../../../base/json";
import type { OwnerReference, StorageClass } from "../../../base/kubernetes/kinds/builtIn";

export const storageClassesPath = "/apis/storage.k8s.io/v1/storageclasses";

/** Whether `hybrid verify` or a test of backups has created a class. No allowance counts its claims. */
export const isDisposableClass = (name: string): boolean => /^hybrid-(verify|scratch)-/.test(name);

/**
 * The classes retain their volumes. With a copy that deletes them, no disk stays at a vendor, however the run ends.
 * Of the annotations, the copy must not have that of the default class.
 *
 * The cluster accepts the copy of a class of Hetzner, and its claims, only from `allowanceManager`.
 */
export function disposableCopy(
  original: StorageClass,
  name: string,
  owner: OwnerReference,
): JsonObject {
  const annotations = Object.entries(original.metadata?.annotations ?? {}).filter(
    ([key]) => !/(kubernetes\.io|helm\.sh|pulumi\.com)\//.test(key),
  );
  return {
    ...original,
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name, annotations: Object.fromEntries(annotations), ownerReferences: [owner] },
    reclaimPolicy: "Delete",
  };
}
