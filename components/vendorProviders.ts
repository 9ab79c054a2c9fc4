// @lazyImports
import * as proxmox from "@bpg/pulumi-proxmoxve";
import * as hcloud from "@pulumi/hcloud";
import type * as pulumi from "@pulumi/pulumi";
import { withAbsentKey } from "../config/absentKeys";
import { editFix } from "../config/fix";
import type { Secrets } from "../config/load";
import { hasAccountAt, hasSite } from "../config/planning/topology";
import type { Settings } from "../config/schema";

export type VendorProviders = Readonly<Record<"hetzner" | "home", pulumi.ProviderResource>>;

const names = { vps: "hetzner", home: "home" } as const;

/** Creates the provider of each site with servers or VMs. Reading that of another site throws, and `Object.values` omits it. */
export function vendorProviders(
  settings: Pick<Settings, "nodes" | "sites">,
  secrets: Pick<Secrets, "hcloudToken" | "proxmoxApiToken">,
): VendorProviders {
  const create = {
    vps: () => new hcloud.Provider(names.vps, { token: secrets.hcloudToken }),
    home: () => {
      const { endpoint, insecure } = settings.sites.home.proxmox;
      return new proxmox.Provider(names.home, {
        endpoint,
        apiToken: secrets.proxmoxApiToken,
        insecure,
      });
    },
  };
  const providers: Record<string, pulumi.ProviderResource> = {};
  for (const site of ["vps", "home"] as const) {
    const name = names[site];
    if (hasAccountAt(settings, site)) providers[name] = create[site]();
    else {
      withAbsentKey(providers, name, {
        path: "nodes",
        message: `has no ${hasSite(settings, site) ? "VM" : `node with 'site: ${site}'`}, but TypeScript code reads providers.${name}`,
        ...editFix("add such a node, or create a provider of your own in custom/index.ts"),
      });
    }
  }
  return providers as VendorProviders;
}
