import type { ProxmoxPlace } from "../../stack/vendors/diskIdentity";
import { type ClusterResource, isCsiDisk, type Proxmox } from "../../stack/vendors/proxmox";

export interface Disk extends ProxmoxPlace {
  /** In bytes. */
  readonly size: number;
  readonly datastore: string;
  /** The IDs of the guests that have it in their settings. */
  readonly usedBy: readonly string[];
}

export interface ProxmoxObjects {
  readonly guests: readonly ClusterResource[];
  /** Those that the CSI driver has created, for any cluster. */
  readonly disks: readonly Disk[];
  readonly offlineHosts: readonly string[];
}

/** Without the first three, Proxmox VE omits guests and disks from its lists, which would then seem to be gone. */
const privileges = [
  "VM.Audit",
  "VM.Config.Disk",
  "Datastore.Audit",
  "VM.Allocate",
  "VM.PowerMgmt",
  "Datastore.Allocate",
];

/** Why the token cannot delete; undefined if it can. */
export async function proxmoxTokenFault(proxmox: Proxmox): Promise<string | undefined> {
  const held = await proxmox.privileges();
  if (held === undefined) return "is invalid";
  const missing = privileges.filter((privilege) => !held.includes(privilege));
  return missing.length === 0 ? undefined : `lacks ${missing.join(", ")}`;
}

export async function proxmoxObjects(proxmox: Proxmox): Promise<ProxmoxObjects> {
  const resources = await proxmox.resources();
  const hosts = resources.filter(({ type }) => type === "node");
  const online = hosts.filter(({ status }) => status === "online").map(({ node }) => node);
  const guests = resources.filter(({ vmid }) => vmid !== undefined);
  const uses: (ClusterResource & { readonly volid: string })[] = [];
  for (const guest of guests.filter(({ node }) => online.includes(node))) {
    for (const volid of await proxmox.guestVolumes(guest)) uses.push({ ...guest, volid });
  }
  const disks = new Map<string, Disk>();
  for (const host of online) {
    for (const { storage, content, active, shared } of await proxmox.datastores(host)) {
      if (!active || !content.includes("images")) continue;
      for (const disk of await proxmox.disks(host, storage)) {
        if (!isCsiDisk(disk.volid)) continue;
        const usedBy = uses
          .filter(({ volid, node }) => volid === disk.volid && (shared || node === host))
          .map(({ vmid }) => `${vmid}`);
        const key = `${shared ? "" : host} ${disk.volid}`;
        disks.set(key, { ...disk, host, isShared: shared, datastore: storage, usedBy });
      }
    }
  }
  return {
    guests,
    disks: [...disks.values()],
    offlineHosts: hosts.filter(({ status }) => status !== "online").map(({ node }) => node),
  };
}
