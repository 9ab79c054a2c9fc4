import type { Site } from "../sections/settings";

/** Node label with the site. Proxmox CSI needs the standard zone label for the Proxmox node. */
export const siteLabelKey = "hybrid.cluster/site";

/** Node selector for a site. */
export function onSite(site: Site): Record<string, string> {
  return { [siteLabelKey]: site };
}
