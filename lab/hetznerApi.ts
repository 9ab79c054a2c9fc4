import { snapshotLabels } from "../components/schematic";
import { snapshotWith } from "../simulation/hetzner/catalogue";
import { HetznerCloud, revokedToken } from "../simulation/hetzner/cloud";
import type { Request } from "../simulation/http/request";
import { serveVendors } from "../simulation/http/serveVendors";
import type { Lab } from "./lab";

/** Creates the Talos snapshot that a request looks for. */
function provideSnapshot(cloud: HetznerCloud, { url }: Request): void {
  const terms = url.searchParams.get("label_selector")?.split(",") ?? [];
  const labels = Object.fromEntries(terms.map((term) => term.split("=", 2) as [string, string]));
  const isOfTalos = Object.keys(snapshotLabels("", "")).every((key) => key in labels);
  if (url.pathname === "/v1/images" && isOfTalos) snapshotWith(cloud, labels);
}

/**
 * Serves the API of the lab's Hetzner while `work` runs. Like the simulated provider, the API has every Talos
 * snapshot, and refuses only `revokedToken`.
 */
export async function withHetznerApi<T>(
  lab: Lab,
  work: (endpoint: string) => Promise<T>,
): Promise<T> {
  const hetznerTokens: Record<string, "read and write"> = {};
  const vendors = await serveVendors(lab.world, {
    hetznerTokens,
    proxmoxTokens: [],
    beforeReply: (request) => {
      const token = request.authorization.replace(/^Bearer /, "");
      if (token !== revokedToken) hetznerTokens[token] = "read and write";
      provideSnapshot(new HetznerCloud(lab.world), request);
    },
  });
  try {
    return await work(vendors.hetzner);
  } finally {
    vendors.close();
  }
}
