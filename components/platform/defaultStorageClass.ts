import type { NodeSettings } from "../../config/schema";
import { topologyOf } from "../../config/planning/topology";
import { hcloudStorageClass } from "./hcloudCsiValues";
import { proxmoxStorageClass } from "./proxmoxCsiValues";

/**
 * The StorageClass of claims without one. Their data is usually not replicated, so node-local volumes
 * are unsuitable. Proxmox volumes are free, but need a home node that runs workloads.
 */
export function defaultStorageClass(nodes: readonly NodeSettings[]): string {
  return topologyOf({ nodes }).bulkSite === "home" ? proxmoxStorageClass : hcloudStorageClass;
}
