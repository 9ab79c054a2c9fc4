import { topologyOf } from "../../../config/model/nodes/topology";
import { volumeClassOf } from "../../../config/model/storage/volumeClasses";
import type { NodeSettings } from "../../../config/sections/settings";

/**
 * The StorageClass of claims without one. Their data is usually not replicated, so `local-path` is
 * unsuitable. Volumes at home are free, but need a home node that runs workloads.
 */
export function defaultStorageClass(nodes: readonly NodeSettings[]): string {
  return volumeClassOf({ nodes }, topologyOf({ nodes }).bulkSite);
}
