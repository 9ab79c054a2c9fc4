import * as pulumi from "@pulumi/pulumi";
import { hasAccountAt, hasSite } from "../../config/model/nodes/topology";
import type { Settings } from "../../config/sections/settings";
import { type ClusterSecrets, secretsFrom } from "./secrets";

const vendors = [
  { site: "vps", vendor: "hcloud", key: "hcloudToken" },
  { site: "home", vendor: "proxmoxve", key: "proxmoxApiToken" },
] as const;

type Vendor = (typeof vendors)[number];

/** The SDK's types omit this method of a provider. */
interface Packaged {
  readonly getPackage: () => string;
}

const providersIn = (opts: pulumi.ComponentResourceOptions): pulumi.ProviderResource[] =>
  [opts.provider ?? [], Object.values(opts.providers ?? {})].flat();

/** The vendors of the nodes for which neither the options nor the parent have a provider. */
export function vendorsWithoutProvider(
  settings: Settings,
  opts: pulumi.ComponentResourceOptions,
): readonly Vendor[] {
  const isGiven = (vendor: string): boolean =>
    providersIn(opts).some((provider) => (provider as unknown as Packaged).getPackage() === vendor);
  const isInherited = (vendor: string): boolean =>
    opts.parent?.getProvider(`${vendor}:index:Any`) !== undefined;
  return vendors.filter(
    ({ site, vendor }) => hasAccountAt(settings, site) && !isGiven(vendor) && !isInherited(vendor),
  );
}

export function withProviders(
  opts: pulumi.ComponentResourceOptions,
  created: readonly pulumi.ProviderResource[],
): pulumi.ComponentResourceOptions {
  if (created.length === 0) return opts;
  const { provider: _provider, ...others } = opts;
  return { ...others, providers: [...providersIn(opts), ...created] };
}

/** The tokens for the providers that the cluster creates, and for the CSI driver of Hetzner. */
export function requiredTokens(
  secrets: ClusterSecrets,
  settings: Settings,
  withoutProvider: readonly Vendor[],
) {
  const keys: (Vendor["key"] | "hcloudCsiToken")[] = withoutProvider.map(({ key }) => key);
  if (hasSite(settings, "vps")) keys.push("hcloudCsiToken");
  return secretsFrom(secrets, keys);
}
