import type { Settings } from "../../config/sections/settings";
import {
  apiPort,
  dnsNamespace,
  dnsPort,
  galeraLocalAddress,
  galeraPrimary,
  type NameServerRole,
} from "./names";
import { powerDnsConfiguration } from "./powerdns/configuration";

/** Mount paths in a PowerDNS pod. */
export const configurationDirectory = "/etc/pdns";
export const secretDirectory = "/etc/pdns-secret";
export const socketDirectory = "/run/pdns";

/**
 * Options of the MariaDB client library. By default it requires a server certificate for the database
 * host, which the Galera nodes do not have.
 */
const databaseClientOptions = "[client]\nssl-verify-server-cert=0\n";

/** Name of the ConfigMap of a role. */
export const configMapName = (role: NameServerRole): string => `pdns-${role}-config`;
/** Name of the Secret of a role. */
export const secretName = (role: NameServerRole): string => `pdns-${role}-secret`;

/**
 * The contact address as a domain name for the SOA record. Dots before the `@` are escaped. In the
 * default, PowerDNS replaces `@` with the zone.
 */
function hostmaster(contact: string | undefined): string {
  if (contact === undefined) return "hostmaster.@";
  const at = contact.lastIndexOf("@");
  return `${contact.slice(0, at).replaceAll(".", "\\.")}.${contact.slice(at + 1)}.`;
}

/** Configuration files of a role. They contain no secrets. */
export function configurationFiles(
  role: NameServerRole,
  { dns, network }: Pick<Settings, "dns" | "network">,
): Readonly<Record<string, string>> {
  return {
    "pdns.conf": powerDnsConfiguration({
      role,
      version: dns.versions.powerDns,
      databaseHost:
        role === "api"
          ? `${galeraPrimary}.${dnsNamespace}.svc.cluster.local`
          : galeraLocalAddress(network.serviceCidr),
      listenAddress: "0.0.0.0",
      listenPort: dnsPort,
      // Always enabled, so signing a zone needs no restart of the name servers.
      dnssec: true,
      webserverAddress: "0.0.0.0",
      webserverPort: apiPort,
      webserverAllowFrom: ["127.0.0.0/8", network.podCidr],
      secretDirectory,
      socketDirectory,
      defaultSoa: {
        nameServer: `${dns.nameServers[0]?.host ?? ""}.`,
        hostmaster: hostmaster(dns.contact),
      },
    }),
    "my.cnf": databaseClientOptions,
  };
}

/** Command inside the pod that prints the DS records of a zone. */
export const dsExport = (zone: string, directory: string = configurationDirectory) =>
  ["pdnsutil", `--config-dir=${directory}`, "export-zone-ds", zone] as const;

/** `kubectl` command that prints the DS records of a zone, which the parent zone needs. */
export const dsCommand = (zone: string): string =>
  `kubectl -n ${dnsNamespace} exec deploy/pdns-api -- ${dsExport(zone).join(" ")}`;
