import type * as pulumi from "@pulumi/pulumi";
import type { DnsProvider } from "../../config/sections/dns";
import { placementOf } from "../../config/model/nodes/placement";
import { isWithin } from "../../config/sections/values/dnsNames";
import { planZones } from "../../config/model/dns/plan";
import type { Settings } from "../../config/sections/settings";
import { externalDnsValues } from "./chartValues";

/** Secret with `dnsToken`, in the namespace of cert-manager. ExternalDNS runs there too. */
export const providerSecret = { name: "dns-provider", key: "token" } as const;

/** What selects the provider in ExternalDNS: the variable with the secret, and its flags. */
function providerSettings(provider: DnsProvider) {
  if (provider.name === "cloudflare") {
    const { zoneIds } = provider;
    return {
      variable: "CF_API_TOKEN",
      flags: zoneIds.length > 0 ? { "zone-id-filter": zoneIds } : {},
    };
  }
  return {
    variable: "EXTERNAL_DNS_RFC2136_TSIG_SECRET",
    flags: {
      "rfc2136-host": provider.server,
      "rfc2136-port": String(provider.port),
      "rfc2136-zone": provider.zones,
      "rfc2136-tsig-keyname": provider.keyName,
      "rfc2136-tsig-secret-alg": provider.algorithm,
      // Without a zone transfer, ExternalDNS sees neither its own records nor those of others.
      "rfc2136-axfr": true,
      // The default is 0, which no resolver caches.
      "rfc2136-min-ttl": "300s",
    },
  };
}

/**
 * Values of the external-dns chart for the zones at a provider. Sources and the names of ownership records are those of
 * the cluster's own zones.
 *
 * @param tokenHash restarts the pod when the secret changes
 */
export function providerDnsValues<OwnerId extends pulumi.Input<string>>(
  settings: Pick<Settings, "dns" | "nodes">,
  provider: DnsProvider,
  ownerId: OwnerId,
  tokenHash: pulumi.Input<string>,
) {
  const { dns } = settings;
  const common = externalDnsValues(
    dns.externalDns,
    provider.zones,
    tokenHash,
    placementOf(settings),
  );
  const { variable, flags } = providerSettings(provider);
  const delegated = planZones(dns)
    .map(({ name }) => name)
    .filter((name) => provider.zones.some((zone) => isWithin(name, zone)));
  return {
    ...common,
    txtOwnerId: ownerId,
    provider: { name: provider.name },
    ...(delegated.length > 0 && { excludeDomains: delegated }),
    env: [{ name: variable, valueFrom: { secretKeyRef: providerSecret } }],
    extraArgs: {
      ...flags,
      "txt-wildcard-replacement": common.extraArgs["txt-wildcard-replacement"],
    },
  };
}

/** The DNS-01 solver for the zones at a provider. cert-manager selects the solver with the longest zone. */
export function providerSolver(provider: DnsProvider) {
  const selector = { dnsZones: provider.zones };
  if (provider.name === "cloudflare") {
    return { selector, dns01: { cloudflare: { apiTokenSecretRef: providerSecret } } };
  }
  const rfc2136 = {
    nameserver: `${provider.server}:${String(provider.port)}`,
    // As ExternalDNS, so that one open port is enough for updates.
    protocol: "TCP",
    tsigKeyName: provider.keyName,
    tsigAlgorithm: provider.algorithm.replace("-", "").toUpperCase(),
    tsigSecretSecretRef: providerSecret,
  };
  return { selector, dns01: { rfc2136 } };
}

export type ProviderSolver = ReturnType<typeof providerSolver>;
