import { Resolver } from "node:dns/promises";
import { isWithin } from "../../../../config/sections/values/dnsNames";
import { type Finding, ok } from "../../checks/check";
import type { ClusterCheck } from "../check";
import { codeOf, failed, notChecked } from "../diagnosis";
import { askServer, type DnsResponse, tcpQuery } from "../dnsMessage";
import { inBatches } from "../inBatches";
import { lackingZones, type NameServer, notServed, zonesOf } from "../zones";

const resolver = new Resolver({ timeout: 3_000, tries: 2 });
const maximumParentServers = 3;
const otherNetwork = "run it in a network that allows DNS queries to the internet, also by TCP";

const listed = (values: readonly string[]): string => [...new Set(values)].sort().join(", ");

/** The nearest zone above. Undefined for a private name, such as one below `.internal`. @throws Error of the resolver */
async function parentOf(
  zone: string,
): Promise<{ name: string; hosts: readonly string[] } | undefined> {
  if (!zone.includes(".") || isWithin(zone, "home.arpa")) return undefined;
  const name = zone.slice(zone.indexOf(".") + 1);
  const hosts = await resolver.resolveNs(name).catch((error: unknown) => {
    if (["ENOTFOUND", "ENODATA"].includes(codeOf(error))) return [];
    throw error;
  });
  return hosts.length > 0 ? { name, hosts } : parentOf(name);
}

/** Compares the NS and glue records of the parent zone with the name servers. */
export function referralProblem(
  zone: string,
  parent: string,
  { records }: Pick<DnsResponse, "records">,
  servers: readonly NameServer[],
): Finding | undefined {
  const valuesOf = (type: string, name: string): string =>
    listed(
      records
        .filter((record) => record.type === type && record.name === name)
        .map(({ value }) => value),
    );
  const wanted = listed(servers.map(({ host, address }) => `${host} (${address})`));
  const diagnosis = {
    cause: "the registrar has other values, or has not published a change yet",
    fix: `at the registrar, or in the zone ${parent} if it is yours, delegate it to ${wanted}`,
  };
  const hosts = valuesOf("NS", zone);
  if (hosts !== listed(servers.map(({ host }) => host)))
    return failed(zone, `${parent} delegates it to ${hosts || "no name server"}`, diagnosis);
  for (const { host, address } of servers) {
    const glue = valuesOf("A", host);
    if (glue === address || (glue === "" && !isWithin(host, zone))) continue;
    return failed(
      zone,
      `the glue record of ${host} must be ${address}, got ${glue || "none"}`,
      diagnosis,
    );
  }
  return undefined;
}

/** A resolver returns the zone's own NS records, and hides a wrong name server while another one works. */
async function parentProblem(
  zone: string,
  servers: readonly NameServer[],
): Promise<Finding | undefined> {
  const parent = await parentOf(zone);
  if (parent === undefined) return undefined;
  for (const host of parent.hosts.slice(0, maximumParentServers)) {
    const response = await askServer(host, tcpQuery(zone, "NS"));
    if (response?.status === "NOERROR" || response?.status === "NXDOMAIN")
      return referralProblem(zone, parent.name, response, servers);
  }
  return notChecked(zone, `no name server of ${parent.name} answers this machine`, otherNetwork);
}

async function serverProblem(
  zone: string,
  servers: readonly NameServer[],
): Promise<Finding | undefined> {
  for (const { host, address } of servers) {
    const response = await askServer(address, tcpQuery(zone, "SOA"));
    if (response === undefined) {
      return failed(zone, `${host} (${address}) does not answer this machine`, {
        cause: "if the check 'nameservers' passes, a firewall closes port 53",
        fix: "keep 53/tcp and 53/udp in hybrid:network.publishedPorts, and run 'hybrid up'",
      });
    }
    const { status, isAuthoritative } = response;
    if (status !== "NOERROR")
      return failed(
        zone,
        `${host} (${address}) does not serve it, got ${status}`,
        notServed(status),
      );
    if (!isAuthoritative)
      return notChecked(zone, `a resolver answers in place of ${address}`, otherNetwork);
  }
  return undefined;
}

async function resolverProblem(
  zone: string,
  servers: readonly NameServer[],
): Promise<Finding | undefined> {
  const hosts = await resolver.resolveNs(zone).then(listed, codeOf);
  if (hosts.toLowerCase() !== listed(servers.map(({ host }) => host))) {
    return failed(
      zone,
      `the resolver of this machine does not return its name servers, got ${hosts}`,
      hosts === "ESERVFAIL"
        ? {
            cause: "the DS record at the registrar matches no key of the zone, or 53/udp is closed",
            fix: "remove the DS record; for a signed zone, 'pulumi stack output dsCommands' leads to the right one",
          }
        : {
            cause:
              "the resolver has cached an earlier answer, overrides the zone, or does not know a private one",
            fix: "wait for the TTL, up to two days, or let the resolver forward the zone to the name servers",
          },
    );
  }
  for (const { host, address } of servers) {
    const got = await resolver.resolve4(host).then(listed, codeOf);
    if (got === address) continue;
    return failed(zone, `${host} must resolve to ${address}, got ${got}`, {
      cause: "its A record is missing or old",
      fix: `set the A record of ${host} to ${address}, and wait for its TTL`,
    });
  }
  return undefined;
}

export const delegation: ClusterCheck = {
  title: "following the delegation of the zones",
  lacking: lackingZones,
  run: async (context) => {
    const { zones, servers, absent } = await zonesOf(context);
    if (absent.length > 0) return absent;
    return inBatches(zones, async (zone) => {
      context.interruption.throwIfAborted();
      const hasOwnParent = zones.some((parent) => parent !== zone && isWithin(zone, parent));
      const ofParent = hasOwnParent
        ? undefined
        : await parentProblem(zone, servers).catch((error: unknown) =>
            notChecked(
              zone,
              `this machine does not resolve its parent zone, got ${codeOf(error)}`,
              otherNetwork,
            ),
          );
      return (
        ofParent ??
        (await serverProblem(zone, servers)) ??
        (await resolverProblem(zone, servers)) ??
        ok(zone, `is served by ${listed(servers.map(({ host }) => host))}, and resolves`)
      );
    });
  },
};
