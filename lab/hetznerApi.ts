import { snapshotLabels } from "../components/schematic";
import { snapshotWith } from "../simulation/hetzner/catalogue";
import { HetznerCloud, revokedToken } from "../simulation/hetzner/cloud";
import type { Request } from "../simulation/http/request";
import { serveVendors, type VendorAccounts } from "../simulation/http/serveVendors";
import type { Lab } from "./lab";

/** Creates the Talos snapshot that a request looks for. */
function provideSnapshot(cloud: HetznerCloud, { url }: Request): void {
  const terms = url.searchParams.get("label_selector")?.split(",") ?? [];
  const labels = Object.fromEntries(terms.map((term) => term.split("=", 2) as [string, string]));
  const isOfTalos = Object.keys(snapshotLabels("", "")).every((key) => key in labels);
  if (url.pathname === "/v1/images" && isOfTalos) snapshotWith(cloud, labels);
}

/** Like the simulated providers, these accounts have every token but `revokedToken`. */
export function openAccounts(beforeReply?: (request: Request) => void): VendorAccounts {
  const hetznerTokens: Record<string, "read and write"> = {};
  const proxmoxTokens: string[] = [];
  return {
    hetznerTokens,
    proxmoxTokens,
    beforeReply: (request) => {
      const token = request.authorization.replace(/^(Bearer |PVEAPIToken=)/, "");
      if (token !== revokedToken)
        [hetznerTokens[token], proxmoxTokens[0]] = ["read and write", token];
      beforeReply?.(request);
    },
  };
}

/** Serves the API of the lab's Hetzner while `work` runs. Like the simulated provider, it has every Talos snapshot. */
export async function withHetznerApi<T>(
  lab: Lab,
  work: (endpoint: string) => Promise<T>,
): Promise<T> {
  const accounts = openAccounts((request) => {
    provideSnapshot(new HetznerCloud(lab.world), request);
  });
  const vendors = await serveVendors(lab.world, accounts);
  try {
    return await work(vendors.hetzner);
  } finally {
    vendors.close();
  }
}
