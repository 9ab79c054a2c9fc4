import type { StateResource } from "../../base/pulumi/state";

const type = "kubernetes:helm.sh/v3:Release";

/** The release of ExternalDNS for the zones at a provider, as a state has it. */
export const dnsRelease = (txtOwnerId: string): StateResource => ({
  urn: `urn:pulumi:main::hybrid::hybrid:dns:ProviderDns$${type}::main-dns-provider`,
  type,
  outputs: { values: { txtOwnerId } },
});
