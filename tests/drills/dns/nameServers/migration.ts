import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { tables } from "../../../../components/galeraDns/galera/schema";
import type { Drill } from "../../harness/drill";
import { passwords } from "../../grounds/daemons/galera/cluster";
import { dnsMigration, zoneMove } from "../../harness/runbooks/services";
import { runCommands } from "../../harness/runbooks/runCommands";
import type { PowerDnsApi, RecordSet } from "../../grounds/daemons/dns/api";
import {
  addressRecord,
  apiOf,
  dnsDirectory,
  type DnsStage,
  ports,
  query,
  startGalera,
  startPowerDns,
} from "../../grounds/daemons/dns/stage";

const oldNameServer = "ns1.old.test.";

async function createOldZone(api: PowerDnsApi, name: string): Promise<void> {
  await api.createZone(name, [oldNameServer], "Master");
  await api.patch(name, [
    addressRecord(`www.${name}`, "192.0.2.10", "192.0.2.11"),
    { name, type: "MX", ttl: 300, records: [`10 mail.${name}`] },
    { name, type: "TXT", ttl: 300, records: ['"v=spf1 -all"'] },
    { name: `*.${name}`, type: "CNAME", ttl: 60, records: [`www.${name}`] },
  ]);
}

/** Parses the output of `pdnsutil list-zone`: name, TTL, class, type and content. */
function parseListing(listing: string): readonly RecordSet[] {
  const recordSets = new Map<string, RecordSet>();
  for (const line of listing.split("\n")) {
    const [name = "", ttl, , type = "SOA", content = ""] = line.split("\t");
    if (type === "SOA") continue;
    const records = [...(recordSets.get(`${name} ${type}`)?.records ?? []), content];
    const fullName = `${name.replace(/\.$/, "")}.`;
    recordSets.set(`${name} ${type}`, { name: fullName, type, ttl: Number(ttl), records });
  }
  return [...recordSets.values()];
}

export const migration: Drill<DnsStage> = {
  name: "migration",
  description: "zones move from another PowerDNS by the runbooks: every answer is equal",
  run: async (context) => {
    const { api, galera, otherHost, servers } = context.stage;
    const oldDatabase = await startGalera([otherHost], "old");
    await oldDatabase.first.query(`GRANT ALL ON *.* TO root@'%' IDENTIFIED BY '${passwords.root}'`);
    const oldServer = await startPowerDns("api", otherHost, otherHost.address);
    const oldApi = apiOf(oldServer);
    const work = `${dnsDirectory}/migration`;
    mkdirSync(work);
    const variables = {
      WORK: work,
      SOCKET: galera.first.socket,
      MYSQL_PWD: passwords.root,
      OLD: otherHost.address,
      OLD_DATABASE: otherHost.address,
      PORT: String(ports.dns),
      CONFIG: oldServer.directory,
    };
    const compareAnswers = async (name: string): Promise<void> => {
      for (const { address } of servers) {
        await context.eventually(`${address}: ${name} is served`, "192.0.2.10 192.0.2.11", () =>
          query(address, `www.${name}`),
        );
        const difference = await runCommands(dnsMigration.compare, {
          ...variables,
          NEW: address,
        }).catch(String);
        context.check(`${address}: difference to the old answers`, difference, "");
      }
      const count = readFileSync(`${work}/answers.old`, "utf8").trim().split("\n").length;
      context.check("answers were compared", count > 5, true);
    };

    await context.step("migration of a database", async () => {
      for (const name of ["one.test.", "two.test.", "three.test."]) {
        await createOldZone(oldApi, name);
      }
      // A new cluster has only the placeholder zone, with the ID of a zone in the old database.
      const deletions = tables.map(({ name }) => `DELETE FROM ${name};`).join(" ");
      await galera.first.query(`USE powerdns; ${deletions} ALTER TABLE domains AUTO_INCREMENT = 1`);
      await api.createZone("first.invalid.", [oldNameServer]);
      for (const step of [
        dnsMigration.deletePlaceholder,
        dnsMigration.dump,
        dnsMigration.load,
        dnsMigration.settle,
      ]) {
        await runCommands(step, variables);
      }
      const counts = (await runCommands(dnsMigration.count, variables)).split("\n");
      context.check("rows", counts, [counts[0], counts[0]]);
      await runCommands(dnsMigration.questions, variables);
      await compareAnswers("two.test.");
    });

    await context.step("zone move", async () => {
      const name = "moved.test.";
      await createOldZone(oldApi, name);
      const recordSets = parseListing(
        await runCommands(zoneMove.list, { ...variables, ZONE: name }),
      );
      await api.createZone(name, [oldNameServer]);
      await api.patch(name, recordSets);
      const questions = recordSets.map((set) => `${set.name.replace("*", "any")} ${set.type}\n`);
      writeFileSync(`${work}/questions`, questions.join(""));
      await compareAnswers(name);
    });
  },
};
