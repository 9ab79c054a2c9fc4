/** Label of a node that changes the limit of Proxmox CSI. */
export const attachmentsLabel = "csi.proxmox.sinextra.dev/max-volume-attachments";

/** Volumes that the CSI driver of a site attaches to one node. */
const defaultLimits = { vps: 16, home: 24 } as const;

/**
 * The number of volumes that a node can have attached.
 *
 * @param label value of its `attachmentsLabel`
 */
export function attachmentLimit(site: keyof typeof defaultLimits, label?: unknown): number {
  const own = Number(label);
  return site === "home" && Number.isInteger(own) && own > 0 ? own : defaultLimits[site];
}
