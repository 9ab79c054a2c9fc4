import { type DnsSettings, namedZones } from "./parseZones";

/** The zones at `dns.provider`. */
export const providerZones = ({ provider }: DnsSettings): readonly string[] =>
  (provider?.zones ?? []).flatMap((zone) => zone ?? []);

/** The zones in which ExternalDNS creates records and cert-manager solves DNS-01 challenges. */
export const managedZones = (dns: DnsSettings): readonly string[] => [
  ...namedZones(dns).named.map(({ name }) => name),
  ...providerZones(dns),
];
