import type { HomeNodeSettings, Settings } from "../../sections/settings";
import { hostOf, isVm } from "./topology";

type Cluster = Pick<Settings, "nodes" | "sites">;

/** Whether Proxmox HA manages the VM of a node. A GPU exists on one host only. */
export const isHaManaged = (
  { gpu }: Pick<HomeNodeSettings, "gpu">,
  { ha }: Pick<Settings["sites"]["home"]["proxmox"], "ha">,
): boolean => ha && gpu === undefined;

/** The hosts on which VMs are created, sorted by name. */
export const proxmoxHosts = ({ nodes, sites }: Cluster): readonly string[] =>
  [...new Set(nodes.filter(isVm).map((node) => hostOf(node, sites)))].toSorted();

/**
 * Ends the resource name and the file name of a node's boot image. Each host downloads its own, and the files
 * must differ on a shared datastore.
 */
export const imageSuffix = (cluster: Cluster, node: HomeNodeSettings): string =>
  proxmoxHosts(cluster).length > 1 ? `-${hostOf(node, cluster.sites)}` : "";

/** The guest to which Proxmox CSI assigns the disks of every cluster. */
export const csiGuestId = 9_999;
