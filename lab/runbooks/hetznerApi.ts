import { serveVendors } from "../../simulation/http/serveVendors";
import type { Lab } from "../lab";

/** Serves the API of the lab's Hetzner while `work` runs. */
export async function withHetznerApi<T>(
  lab: Lab,
  work: (endpoint: string) => Promise<T>,
): Promise<T> {
  const vendors = await serveVendors(lab.world, {
    hetznerTokens: { [lab.secrets["hybrid:hcloudToken"] ?? ""]: "read and write" },
    proxmoxTokens: [],
  });
  try {
    return await work(vendors.hetzner);
  } finally {
    vendors.close();
  }
}
