import type { ResourceChange } from "../../../config/run/protectionRequest";
import { valueAt } from "../../../base/values";
import { bucketEndpointAnnotation } from "./archive";

const placeOf = (store: ResourceChange["after"]): string =>
  JSON.stringify([
    valueAt(store?.inputs, "metadata", "annotations", bucketEndpointAnnotation),
    valueAt(store?.inputs, "spec", "configuration", "destinationPath"),
  ]);

/** Whether a plan gives a running PostgreSQL its first encrypted archive, or another one. A new cluster backs itself up. */
export function movesArchive({
  resources,
}: {
  readonly resources: readonly ResourceChange[];
}): boolean {
  const ofKind = (kind: string) =>
    resources.filter(({ urn }) => urn.includes(":feature:postgres$") && urn.includes(`:${kind}::`));
  return (
    ofKind("Cluster").some(({ before, after }) => before !== undefined && after !== undefined) &&
    ofKind("ObjectStore").some(({ before, after }) => after && placeOf(before) !== placeOf(after))
  );
}
