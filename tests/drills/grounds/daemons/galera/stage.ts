import { powerDnsDatabase } from "../../../../../components/galeraDns/galera/accounts";
import { runSync } from "../../../../../base/processes";
import { versionIn } from "../../../../../base/versions";
import type { DaemonStage } from "../run";
import { Segment } from "../segment";
import { type Connection, sql, SqlError } from "../sql";
import { Galera, type Member, passwords } from "./cluster";
import { drillSettings } from "./settings";
import { Writer } from "./writer";

/** The release of the installed server. */
export function installedVersion(): string {
  const { stdout } = runSync("mariadbd", ["--version"]);
  return versionIn(stdout) ?? "0";
}

/** Directory of all Galera nodes. */
export const galeraDirectory = "/run/galera";

const connection = (user: "pdns-writer" | "pdns-reader", { host }: Member): Connection => ({
  host: host.address,
  user,
  password: passwords[user],
  database: powerDnsDatabase,
});

/** A Galera cluster under continuous writes. */
export interface GaleraStage extends DaemonStage {
  readonly segment: Segment;
  readonly galera: Galera;
  readonly members: readonly [vps0: Member, vps1: Member, home: Member];
  readonly writer: Writer;
}

export async function openStage(): Promise<GaleraStage> {
  const segment = await Segment.build([
    { name: "vps-0", site: "vps" },
    { name: "vps-1", site: "vps" },
    { name: "home-0", site: "home" },
  ]);
  const galera = new Galera(segment.hosts, drillSettings(installedVersion()), galeraDirectory);
  await galera.form();
  const [vps0, vps1, home] = galera.members;
  if (!vps0 || !vps1 || !home) throw new RangeError("the drill needs three Galera nodes");
  await vps0.query(
    `INSERT INTO ${powerDnsDatabase}.domains (name, type) VALUES ('drill.test', 'NATIVE')`,
  );
  const writer = new Writer([vps0, vps1].map((member) => connection("pdns-writer", member)));
  const { signal } = new AbortController();
  return { signal, segment, galera, members: [vps0, vps1, home], writer };
}

/** The results of a read and a write on one Galera node. */
export async function answersOf(member: Member): Promise<{ read: string; write: string }> {
  const ask = (user: "pdns-writer" | "pdns-reader", statement: string): Promise<string> =>
    sql({ ...connection(user, member), from: member.host.name }, statement).then(
      (rows) => rows.join(),
      (error: unknown) => (error instanceof SqlError ? `error ${error.code}` : String(error)),
    );
  return {
    read: await ask("pdns-reader", "SELECT name FROM domains"),
    write: await ask("pdns-writer", "UPDATE records SET ttl = 61 WHERE name = 'w0.drill.test'"),
  };
}
