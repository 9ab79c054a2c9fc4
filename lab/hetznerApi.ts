import { revokedToken } from "../simulation/hetzner/cloud";
import {
  type ProxmoxPlace,
  serveVendors,
  type VendorAccounts,
} from "../simulation/http/serveVendors";
import type { Lab } from "./lab";

/** Like the simulated providers, these accounts have every token but `revokedToken`. */
export function openAccounts(): VendorAccounts {
  const hetznerTokens: Record<string, "read and write"> = {};
  const proxmoxTokens: string[] = [];
  return {
    hetznerTokens,
    proxmoxTokens,
    beforeReply: (request) => {
      const token = request.authorization.replace(/^(Bearer |PVEAPIToken=)/, "");
      if (token !== revokedToken)
        [hetznerTokens[token], proxmoxTokens[0]] = ["read and write", token];
    },
  };
}

/** Serves the API of the lab's Hetzner while `work` runs. It has the Talos snapshot, so `hybrid up` starts no uploader. @param proxmox where it also serves that of Proxmox */
export async function withHetznerApi<T>(
  lab: Lab,
  work: (endpoint: string) => Promise<T>,
  proxmox?: ProxmoxPlace,
): Promise<T> {
  lab.provideSnapshot();
  const vendors = await serveVendors(lab.world, openAccounts(), proxmox);
  try {
    return await work(vendors.hetzner);
  } finally {
    vendors.close();
  }
}
