import { readFileSync, writeFileSync } from "node:fs";
import { schemaStatements, tables } from "../../../../components/galeraDns/galera/schema";
import { dsExport } from "../../../../components/galeraDns/nameServerConfiguration";
import { signingProgram } from "../../../../components/galeraDns/zoneSigning";
import type { Drill } from "../../harness/drill";
import { attempt, run } from "../../grounds/daemons/command";
import {
  addressRecord,
  dnsDirectory,
  type DnsStage,
  nameServers,
  ports,
  query,
  wildcardAddress,
  zone,
} from "../../grounds/daemons/dns/stage";

const largeText = Array.from({ length: 12 }, (_, index) => String(index).repeat(100));

const queries = [
  [`any.wild.${zone}`, "A", wildcardAddress],
  [`AnY.WiLd.${zone}`, "A", wildcardAddress],
  [`large.${zone}`, "TXT", largeText.toSorted().join(" ")],
  [`missing.${zone}`, "A", "ENOTFOUND"],
  [`any.wild.${zone}`, "TXT", "ENODATA"],
  ["www.example.org.", "A", "EREFUSED"],
] as const;

const digChecks = [
  ["AXFR is refused", [zone, "AXFR"], "Transfer failed"],
  ["NOTIFY is refused", [zone, "SOA", "+opcode=NOTIFY"], "status: REFUSED"],
  ["UPDATE is refused", [zone, "SOA", "+opcode=UPDATE"], "status: REFUSED"],
  ["the release is hidden", ["version.bind", "CH", "TXT"], "status: SERVFAIL"],
  ["ANY is truncated over UDP", [zone, "ANY", "+ignore", "+notcp"], "flags: qr aa tc"],
  ["the zone has the rendered SOA", [zone, "SOA"], "ns1.drill.test. hostmaster.drill.test."],
] as const;

export const answers: Drill<DnsStage> = {
  name: "answers",
  description:
    "both name servers answer over UDP and TCP; transfers, updates and the API are closed",
  run: async (context) => {
    const { api, servers, writer } = context.stage;
    const records = largeText.map((text) => `"${text}"`);
    await api.patch(zone, [{ name: `large.${zone}`, type: "TXT", ttl: 60, records }]);
    const statusOf = async (address: string): Promise<number> =>
      (await fetch(`http://${address}:${ports.web}/api/v1/servers`)).status;
    for (const { address } of servers) {
      for (const [name, type, expected] of queries) {
        // The Galera node of this server may not have applied the new record yet.
        if (name === `large.${zone}`) {
          await context.eventually(`${address}: the new record`, expected, () =>
            query(address, name, type),
          );
        }
        context.check(`${address}: ${name} ${type}`, await query(address, name, type), expected);
      }
      for (const [promise, args, expected] of digChecks) {
        const { stdout } = await attempt("dig", [`@${address}`, "-p", `${ports.dns}`, ...args]);
        context.check(`${address}: ${promise}`, stdout.includes(expected) || stdout, true);
      }
      context.check(`${address}: no API`, await statusOf(address), 404);
    }
    context.check("the API requires its key", await statusOf(writer.host.address), 401);
  },
};

const signedZone = "signed.test.";

/** Writes a trust anchor for the signed zone, as the DS record of its parent would be. */
function trustAnchor(name: string, ds: string): string {
  const file = `${dnsDirectory}/${name}.conf`;
  const [tag, algorithm, digestType, ...digest] = ds.split(" ");
  const key = `${tag} ${algorithm} ${digestType} "${digest.join("")}"`;
  writeFileSync(file, `trust-anchors { "${signedZone}" static-ds ${key}; };\n`);
  return file;
}

export const signedAnswers: Drill<DnsStage> = {
  name: "signed answers",
  description: "positive, wildcard and negative answers validate with the DS record of the output",
  run: async (context) => {
    const { api, servers, writer } = context.stage;
    await api.createZone(signedZone, nameServers);
    await api.patch(signedZone, [addressRecord(`*.wild.${signedZone}`, wildcardAddress)]);
    // The variables of the signing job.
    const variables = [`ZONE_URL=${api.zoneUrl(signedZone)}`, `PDNS_API_KEY=${api.key}`];
    await run("env", [...variables, "python3", "-c", signingProgram]);
    const [command, ...args] = dsExport(signedZone.slice(0, -1), writer.directory);
    const ds = / IN DS (\d+ \d+ 2 \w+)/.exec(await run(command, args))?.[1] ?? "";
    const valid = trustAnchor("valid", ds);
    const invalid = trustAnchor("invalid", ds.replace(/\w{8}$/, "00000000"));
    const validate = async (address: string, anchor: string, ...question: string[]) => {
      const server = [`@${address}`, "-p", `${ports.dns}`, "-a", anchor, `+root=${signedZone}`];
      const { stdout, stderr } = await attempt("delv", [...server, ...question]);
      return /fully validated|resolution failed|unsigned answer/.exec(stdout + stderr)?.[0];
    };
    for (const { address } of servers) {
      await context.eventually(`${address}: the zone validates`, "fully validated", () =>
        validate(address, valid, signedZone, "SOA"),
      );
      for (const question of [
        [`any.wild.${signedZone}`, "A"],
        [`any.wild.${signedZone}`, "AAAA"],
        [`missing.${signedZone}`, "A"],
      ]) {
        const result = await validate(address, valid, ...question);
        context.check(`${address}: ${question.join(" ")}`, result, "fully validated");
      }
      const result = await validate(address, invalid, signedZone, "SOA");
      context.check(`${address}: another DS record`, result, "resolution failed");
    }
  },
};

const packagedSchema = "/usr/share/pdns-backend-mysql/schema/schema.mysql.sql";

export const schema: Drill<DnsStage> = {
  name: "schema",
  description: "the rendered tables have the columns and indexes of the PowerDNS package",
  run: async (context) => {
    const { first } = context.stage.galera;
    const definitions = async (database: string, statements: string): Promise<unknown> => {
      await first.query(`CREATE DATABASE ${database}; USE ${database}; ${statements};`);
      const shown = tables.map(({ name }) => `SHOW CREATE TABLE ${database}.${name};`).join("");
      return (await first.query(shown)).flat();
    };
    const rendered = await definitions("rendered", schemaStatements().join(";"));
    context.check(
      "definitions",
      rendered,
      await definitions("packaged", readFileSync(packagedSchema, "utf8")),
    );
    await first.query("DROP DATABASE rendered; DROP DATABASE packaged");
  },
};
