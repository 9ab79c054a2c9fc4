// @lazyImports
import * as proxmox from "@bpg/pulumi-proxmoxve";
import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";
import { withAbsentKey } from "../../../config/sections/absentKeys";
import { editFix } from "../../../config/problems/fix";
import { hasAccountAt, hasSite } from "../../../config/model/nodes/topology";
import { guarded } from "../../../config/problems/refusal";
import type { Settings, Site } from "../../../config/sections/settings";
import { requireProviderTrust } from "./proxmoxTrust";

export type VendorProviders = Readonly<Record<"hetzner" | "home", pulumi.ProviderResource>>;

const names = { vps: "hetzner", home: "home" } as const;

type Tokens = Readonly<Record<"hcloudToken" | "proxmoxApiToken", pulumi.Input<string>>>;

/** Creates the provider of a site's vendor. */
export function providerAt(
  site: Site,
  { sites }: Pick<Settings, "sites">,
  tokens: Tokens,
): pulumi.ProviderResource {
  if (site === "vps")
    return new hcloud.Provider(names.vps, { token: pulumi.secret(tokens.hcloudToken) }, guarded());
  requireProviderTrust(sites.home.proxmox);
  const { endpoint, insecure } = sites.home.proxmox;
  const apiToken = pulumi.secret(tokens.proxmoxApiToken);
  return new proxmox.Provider(names.home, { endpoint, apiToken, insecure }, guarded());
}

/** Creates the provider of each site with servers or VMs. Reading that of another site throws, and `Object.values` omits it. */
export function vendorProviders(
  settings: Pick<Settings, "nodes" | "sites">,
  secrets: Tokens,
): VendorProviders {
  const providers: Record<string, pulumi.ProviderResource> = {};
  for (const site of ["vps", "home"] as const) {
    const name = names[site];
    if (hasAccountAt(settings, site)) providers[name] = providerAt(site, settings, secrets);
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
