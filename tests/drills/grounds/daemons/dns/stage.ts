import { Resolver } from "node:dns/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { runSync } from "../../../../../base/processes";
import { versionIn } from "../../../../../base/versions";
import { PowerDnsServer } from "../powerDns";
import { drillAddress, type Host, Segment } from "../segment";
import { Service } from "../service";
import { Galera, type Member, passwords } from "../galera/cluster";
import { drillSettings } from "../galera/settings";
import { installedVersion } from "../galera/stage";
import { PowerDnsApi, type RecordSet } from "./api";

/** Directory of all files of the drill. */
export const dnsDirectory = "/run/dns";
export const ports = { dns: 5353, web: 8081 } as const;

/** The zone that every drill starts with. */
export const zone = "drill.test.";
export const nameServers = [`ns1.${zone}`, `ns2.${zone}`] as const;
/** Every name below `wild.drill.test` has this address. */
export const wildcardAddress = "192.0.2.77";

const apiKey = "key-of-the-drill";

/** A PowerDNS server on a VPS, and the Galera node that it reads from. */
export interface NameServer {
  readonly server: PowerDnsServer;
  readonly member: Member;
  readonly address: string;
}

/** One or more A records. */
export const addressRecord = (name: string, ...records: readonly string[]): RecordSet => ({
  name,
  type: "A",
  ttl: 60,
  records,
});

/** Whether the API accepts a change of the zone. */
export const isAccepted = (
  api: PowerDnsApi,
  ...recordSets: readonly RecordSet[]
): Promise<boolean> =>
  api.patch(zone, recordSets).then(
    () => true,
    () => false,
  );

/**
 * Queries one name server as a resolver does: over UDP, and over TCP after a truncated response.
 *
 * @returns the sorted values, or the error code: `ENOTFOUND` for NXDOMAIN, `ENODATA`, `ESERVFAIL` …
 */
export async function query(
  address: string,
  name: string,
  type: "A" | "TXT" = "A",
): Promise<string> {
  const resolver = new Resolver({ timeout: 5_000, tries: 4 });
  resolver.setServers([`${address}:${ports.dns}`]);
  const values = type === "A" ? resolver.resolve4(name) : resolver.resolveTxt(name);
  return values.then(
    (found) => found.flat().toSorted().join(" "),
    (error: unknown) => (error as NodeJS.ErrnoException).code ?? String(error),
  );
}

/** Starts PowerDNS with the rendered configuration; only its addresses differ from production. */
export async function startPowerDns(
  role: "api" | "server",
  host: Host,
  databaseHost: string,
): Promise<PowerDnsServer> {
  const { stdout, stderr } = runSync("pdns_server", ["--version"]);
  const server = new PowerDnsServer(
    host,
    `${dnsDirectory}/${role}-${host.name}`,
    {
      role,
      databaseHost,
      version: versionIn(stdout + stderr) ?? "",
      listenAddress: "0.0.0.0",
      listenPort: ports.dns,
      dnssec: true,
      webserverAddress: "0.0.0.0",
      webserverPort: ports.web,
      webserverAllowFrom: ["127.0.0.0/8", "10.53.0.0/24"],
      defaultSoa: { nameServer: nameServers[0], hostmaster: "hostmaster.@" },
    },
    role === "api" ? passwords["pdns-writer"] : passwords["pdns-reader"],
    role === "api" ? apiKey : undefined,
  );
  await server.start();
  return server;
}

export const apiOf = ({ host }: PowerDnsServer): PowerDnsApi =>
  new PowerDnsApi(`http://${host.address}:${ports.web}`, apiKey);

export const startGalera = async (hosts: readonly Host[], name: string): Promise<Galera> => {
  const galera = new Galera(hosts, drillSettings(installedVersion()), `${dnsDirectory}/${name}`);
  await galera.form();
  return galera;
};

/** Directs the Service of the primary to a synced Galera node, as mariadb-operator does. */
async function followPrimary({ members }: Galera, primary: Service): Promise<never> {
  for (;;) {
    const statuses = await Promise.all(
      members.map((member) => member.status().catch(() => undefined)),
    );
    const synced = members.filter(
      (_, index) => statuses[index]?.state === "Synced" && statuses[index].view === "Primary",
    );
    const isReady = synced.some(({ host }) => host.address === primary.leadsTo);
    if (!isReady && synced[0] !== undefined) primary.lead(synced[0].host.address);
    await sleep(500);
  }
}

/** Three Galera nodes, the API server, and a name server on each VPS beside its Galera node. */
export async function openDnsStage() {
  const { hosts } = await Segment.build([
    { name: "vps-0", site: "vps" },
    { name: "vps-1", site: "vps" },
    { name: "home-0", site: "home" },
    { name: "api", site: "vps" },
    { name: "other", site: "home" },
  ]);
  const [, , , apiHost, otherHost] = hosts;
  const galera = await startGalera(hosts.slice(0, 3), "galera");
  const [first, second, home] = galera.members;
  if (!apiHost || !otherHost || !first || !second || !home) throw new RangeError("too few hosts");
  const primary = await Service.open(drillAddress, 3306, first.host.address);
  void followPrimary(galera, primary);
  const writer = await startPowerDns("api", apiHost, drillAddress);
  const api = apiOf(writer);
  await api.createZone(zone, nameServers);
  await api.patch(zone, [addressRecord(`*.wild.${zone}`, wildcardAddress)]);
  const startNameServer = async (member: Member): Promise<NameServer> => {
    const { address } = member.host;
    return { server: await startPowerDns("server", member.host, address), member, address };
  };
  return {
    signal: new AbortController().signal,
    tables: new Map<string, never>(),
    galera,
    home,
    primary,
    writer,
    api,
    otherHost,
    servers: await Promise.all([startNameServer(first), startNameServer(second)]),
  };
}

export type DnsStage = Awaited<ReturnType<typeof openDnsStage>>;
