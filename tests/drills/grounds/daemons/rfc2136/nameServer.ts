import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { run, waitFor } from "../command";
import { Daemon, type Host } from "../segment";
import { ports, query } from "../dns/stage";

export const sqliteSchema = "/usr/share/pdns-backend-sqlite3/schema/schema.sqlite3.sql";

export interface Key {
  readonly name: string;
  readonly algorithm: string;
  readonly secret: string;
}

/**
 * Starts PowerDNS as docs/applications/host-names.md#dns-and-certificates describes it: only the key may update and transfer the zone.
 *
 * @param records lines of the zone file
 */
export async function startNameServer(
  host: Host,
  directory: string,
  zone: string,
  key: Key,
  records: readonly string[],
  nameServers: readonly string[] = ["ns"],
): Promise<void> {
  mkdirSync(directory, { recursive: true });
  const database = new DatabaseSync(`${directory}/zones.db`);
  database.exec(readFileSync(sqliteSchema, "utf8"));
  database.close();
  const settings = {
    launch: "gsqlite3",
    "gsqlite3-database": `${directory}/zones.db`,
    "gsqlite3-dnssec": "yes",
    "local-address": host.address,
    "local-port": ports.dns,
    "socket-dir": directory,
    dnsupdate: "yes",
    "allow-dnsupdate-from": "0.0.0.0/0",
    "cache-ttl": 0,
    "query-cache-ttl": 0,
    "negquery-cache-ttl": 0,
    "security-poll-suffix": "",
  };
  const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`);
  writeFileSync(`${directory}/pdns.conf`, lines.join(""));
  const apex = [
    "@ SOA ns hostmaster 1 3600 600 86400 60",
    ...nameServers.map((name) => `@ NS ${name}`),
    `ns A ${host.address}`,
  ];
  writeFileSync(`${directory}/zone`, ["$TTL 60", ...apex, ...records, ""].join("\n"));
  const configuration = `--config-dir=${directory}`;
  for (const command of [
    ["load-zone", zone, `${directory}/zone`],
    ["import-tsig-key", key.name, key.algorithm, key.secret],
    ["set-meta", zone, "TSIG-ALLOW-DNSUPDATE", key.name],
    ["set-meta", zone, "TSIG-ALLOW-AXFR", key.name],
  ]) {
    await run("pdnsutil", [configuration, ...command]);
  }
  const log = `${directory}/pdns.log`;
  Daemon.start(host, ["pdns_server", configuration], log);
  await waitFor(
    async () => (await query(host.address, `ns.${zone}`)) === host.address,
    () => `PowerDNS does not start\n${readFileSync(log, "utf8")}`,
  );
}
