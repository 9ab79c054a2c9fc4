import { hostOf, isVm, vendorOf } from "./topology";
import type { NodeSettings, Settings, VpsNodeSettings } from "../../sections/settings";
import { siteLabelKey } from "../../names/siteLabel";

/** Name of the GPU resource in Kubernetes, and label of a node with a GPU. */
export const gpuLabelKey = "nvidia.com/gpu";

/** Domain of the resources for `graphics` and `usb` of applications. */
export const deviceDomain = "hybrid.cluster";

/** Label that NVIDIA's charts select. Node Feature Discovery would set it, which is not installed. */
const nvidiaDeviceLabelKey = "feature.node.kubernetes.io/pci-10de.present";

/** NVIDIA's operator installs nothing until the GPU nodes also have these labels of Node Feature Discovery. */
export const gpuOperatorLabels = (talosVersion: string): Record<string, string> => ({
  "feature.node.kubernetes.io/system-os_release.ID": "talos",
  "feature.node.kubernetes.io/system-os_release.VERSION_ID": talosVersion,
});

/** Region label of home nodes. Proxmox CSI uses it to find the Proxmox cluster. */
export const homeRegion = "home";

export const instanceTypeKey = "node.kubernetes.io/instance-type";
export const instanceTypes = { hetzner: "vps", proxmox: "proxmox-vm", nobody: "machine" } as const;

export function hasGpu(node: NodeSettings): boolean {
  return node.site === "home" && node.gpu !== undefined;
}

/** Whether a planned maintenance needs `--gpu` to stop this node. A recovery only names the risk. */
export const needsGpuConsent = (node: NodeSettings): boolean =>
  node.site === "home" && node.gpu?.allowReboot === false;

/** Hetzner location of a VPS. */
export const locationOf = (node: VpsNodeSettings, sites: Settings["sites"]): string =>
  node.location ?? sites.vps.location;

/** Whether a VPS is outside of the location of its site. */
export const hasOtherLocations = ({ nodes, sites }: Pick<Settings, "nodes" | "sites">): boolean =>
  nodes.some((node) => node.site === "vps" && locationOf(node, sites) !== sites.vps.location);

/** Region and zone in the format of the CSI drivers. Proxmox CSI expects the Proxmox node as the zone. An existing machine is its own. */
export function topology(
  node: NodeSettings,
  sites: Settings["sites"],
): { readonly region: string; readonly zone: string } {
  if (node.site === "vps")
    return { region: locationOf(node, sites), zone: locationOf(node, sites) };
  if (isVm(node)) return { region: homeRegion, zone: hostOf(node, sites) };
  // A volume on a shared datastore is bound to the region of the VMs alone.
  return { region: "machines", zone: node.name };
}

/** Kubernetes labels of a node. */
export function nodeLabels(node: NodeSettings, sites: Settings["sites"]): Record<string, string> {
  const { region, zone } = topology(node, sites);
  return {
    [siteLabelKey]: node.site,
    "topology.kubernetes.io/region": region,
    "topology.kubernetes.io/zone": zone,
    [instanceTypeKey]: instanceTypes[vendorOf(node)],
    // The Hetzner CSI driver sets the same label. Without it, early claims would have to wait.
    ...(node.site === "vps" && { "instance.hetzner.cloud/provided-by": "cloud" }),
    ...(hasGpu(node) && { [gpuLabelKey]: "true", [nvidiaDeviceLabelKey]: "true" }),
  };
}
