import { sendRequest } from "../../base/http/request";
import {
  type ClusterResource,
  clusterResources,
  datastoresOn,
  disksOn,
  guestVolumes,
  tokenPrivileges,
} from "../../stack/vendors/proxmox";
import type { ProxmoxAccount } from "./accounts";

export interface Disk {
  readonly volid: string;
  /** In bytes. */
  readonly size: number;
  readonly host: string;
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
export async function proxmoxTokenFault(
  account: ProxmoxAccount,
  signal: AbortSignal,
): Promise<string | undefined> {
  const held = await tokenPrivileges({ ...account, signal }, account.token);
  if (held === undefined) return "is invalid";
  const missing = privileges.filter((privilege) => !held.includes(privilege));
  return missing.length === 0 ? undefined : `lacks ${missing.join(", ")}`;
}

export async function proxmoxObjects(
  account: ProxmoxAccount,
  signal: AbortSignal,
): Promise<ProxmoxObjects> {
  const [access, { token }] = [{ ...account, signal }, account];
  const resources = await clusterResources(access, token);
  const hosts = resources.filter(({ type }) => type === "node");
  const online = hosts.filter(({ status }) => status === "online").map(({ node }) => node);
  const guests = resources.filter(({ vmid }) => vmid !== undefined);
  const uses: (ClusterResource & { readonly volid: string })[] = [];
  for (const guest of guests.filter(({ node }) => online.includes(node))) {
    for (const volid of await guestVolumes(access, token, guest)) uses.push({ ...guest, volid });
  }
  const disks = new Map<string, Disk>();
  for (const host of online) {
    for (const { storage, content, active, shared } of await datastoresOn(access, token, host)) {
      if (!active || !content.includes("images")) continue;
      for (const disk of await disksOn(access, token, host, storage)) {
        if (!/[:/]vm-\d+-pvc-/.test(disk.volid)) continue;
        const usedBy = uses
          .filter(({ volid, node }) => volid === disk.volid && (shared || node === host))
          .map(({ vmid }) => `${vmid}`);
        const key = `${shared ? "" : host} ${disk.volid}`;
        disks.set(key, { ...disk, host, datastore: storage, usedBy });
      }
    }
  }
  return {
    guests,
    disks: [...disks.values()],
    offlineHosts: hosts.filter(({ status }) => status !== "online").map(({ node }) => node),
  };
}

/** Waits some seconds for the task. A later list shows its result. */
export async function deleteDisk(
  { settings, token }: ProxmoxAccount,
  { host, datastore, volid }: Disk,
): Promise<void> {
  const { endpoint, insecure } = settings.sites.home.proxmox;
  const path = `api2/json/nodes/${host}/storage/${datastore}/content/${encodeURIComponent(volid)}?delay=15`;
  const { status, phrase } = await sendRequest(new URL(path, endpoint), {
    method: "DELETE",
    authorization: `PVEAPIToken=${token}`,
    insecure,
  });
  if (status !== 200)
    throw new Error(`Proxmox VE does not delete ${volid}: HTTP ${status} ${phrase}`);
}
