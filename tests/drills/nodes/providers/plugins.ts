import { renameSync } from "node:fs";
import path from "node:path";
import { root } from "../../../../base/root";
import { notSimulated, type Reply, type Request } from "../../../../simulation/http/request";
import type { ServedVendors, VendorAccounts } from "../../../../simulation/http/serveVendors";
import { installPlugin, pluginFile } from "../../../../simulation/plugins/install";
import type { DrillContext } from "../../harness/drill";
import { choosePlugins } from "../../harness/pluginChoice";

export const tokens = {
  HCLOUD_TOKEN: "ProvidersDrill".padEnd(64, "0"),
  PROXMOX_VE_API_TOKEN: "hybrid@pve!pulumi=00000000-0000-4000-8000-00000000b71d",
} as const;

export const requestLine = ({ method, url }: Request): string => `${method} ${url.pathname}`;

/** The accounts at both vendors, with what happens to their requests. */
export class Accounts implements VendorAccounts {
  public readonly hetznerTokens = { [tokens.HCLOUD_TOKEN]: "read and write" } as const;
  public readonly proxmoxTokens = [tokens.PROXMOX_VE_API_TOKEN];
  /** It is not contacted. A deployment refuses the addresses of the documentation. */
  public readonly publicAddress = "5.6.7.8";
  /** The first request that matches an entry takes it, and gets no reply. */
  public readonly withheld = new Set<RegExp>();
  /** Requests that the simulation lacks. A provider ignores some errors. */
  public readonly unknown = new Set<string>();

  public readonly withholds = (request: Request, { status }: Reply): boolean => {
    const line = requestLine(request);
    if (status === notSimulated) this.unknown.add(line);
    return [...this.withheld].some((one) => one.test(line) && this.withheld.delete(one));
  };
}

/**
 * Replaces the models of both vendors by real plugins. Hetzner's has its endpoints in its own command, so that no
 * environment leads it to Hetzner. Proxmox's has no default endpoint.
 */
export function installProviders(
  context: DrillContext,
  home: string,
  { hetzner }: ServedVendors,
): void {
  const built = (name: string): string => path.join(root, ".tools", "providers", name);
  choosePlugins(context, home, { hcloud: built("hcloud"), proxmoxve: built("proxmoxve") });
  const chosen = path.join(home, "hcloud");
  renameSync(pluginFile(home, "hcloud"), chosen);
  installPlugin(home, "hcloud", [
    "env",
    `HCLOUD_ENDPOINT=${hetzner}`,
    `HETZNER_ENDPOINT=${hetzner}`,
    chosen,
  ]);
}
