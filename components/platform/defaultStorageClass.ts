import { topologyOf } from "../../config/planning/topology";
import { volumeClassOf } from "../../config/planning/volumeClasses";
import type { NodeSettings } from "../../config/schema";

/**
 * The StorageClass of claims without one. Their data is usually not replicated, so `local-path` is
 * unsuitable. Volumes at home are free, but need a home node that runs workloads.
 */
export function defaultStorageClass(nodes: readonly NodeSettings[]): string {
  return volumeClassOf({ nodes }, topologyOf({ nodes }).bulkSite);
}
