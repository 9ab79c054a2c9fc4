import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, utimesSync, writeFileSync } from "node:fs";
import { dumpScript, sealDumpScript } from "../../../../components/galeraDns/backupJob";
import { dnsBackupPattern } from "../../../../components/galeraDns/names";
import { bucketFolder, uploadScript } from "../../../../components/shared/uploads/bucketUpload";
import { recipientVariable } from "../../../../components/shared/uploads/sealBackup";
import { ageKeyPair } from "../../../../base/secrets/ageIdentity";
import type { Drill } from "../../harness/drill";
import { runCommands } from "../../harness/runbooks/runCommands";
import { galeraDump } from "../../harness/runbooks/services";
import { type Member, passwords, readLatest } from "../../grounds/daemons/galera/cluster";
import type { GaleraStage } from "../../grounds/daemons/galera/stage";

const directory = "/run/dump";
const pod = `${directory}/pod`;
/** A local directory replaces the bucket. */
const stored = `${directory}/bucket/drill/mine/dns`;
const variables = {
  RCLONE_CONFIG_STORE_TYPE: "alias",
  RCLONE_CONFIG_STORE_REMOTE: `${directory}/bucket`,
  COPIES: bucketFolder({ bucket: "drill", prefix: "mine/dns" }),
  KEY: `${directory}/identity`,
  WORK: `${directory}/work`,
};

const rowsOn = (member: Member): Promise<unknown> =>
  member.query(`SET NAMES utf8mb4; ${readLatest}; USE powerdns;
    SELECT * FROM domains; SELECT * FROM records ORDER BY id; SELECT * FROM cryptokeys; SELECT * FROM comments`);

/** Runs the three containers of the CronJob. */
async function backUp(member: Member): Promise<void> {
  const { identity, recipient } = ageKeyPair(randomBytes(32).toString("hex"));
  writeFileSync(variables.KEY, identity);
  await member.run(dumpScript(pod, member.host.address), { MYSQL_PWD: passwords["pdns-reader"] });
  await runCommands(sealDumpScript(pod), { [recipientVariable.name]: recipient });
  await runCommands(uploadScript(pod, dnsBackupPattern, variables.COPIES, 30), variables);
}

/** Ends the writer, because a restore takes back acknowledged writes. */
export const fromDump: Drill<GaleraStage> = {
  name: "dump",
  description:
    "an encrypted dump replaces damaged rows at once, and fills a database without tables",
  run: async (context) => {
    const { members, writer } = context.stage;
    const [first, , home] = members;
    for (const one of [pod, stored, variables.WORK]) mkdirSync(one, { recursive: true });
    for (const name of ["physicalbackup-20260101.xb.gz", "physicalbackup-20260102.xb.gz"]) {
      writeFileSync(`${stored}/${name}`, "of release 0.3.0");
      utimesSync(`${stored}/${name}`, 0, 0);
    }
    await writer.stop();
    await first.query(`SET NAMES utf8mb4; USE powerdns;
      INSERT INTO records (domain_id, name, type, content, ttl) VALUES (1, 'drill.test', 'A', '192.0.2.1', 60);
      INSERT INTO cryptokeys (domain_id, flags, content) VALUES (1, 257, 'PrivateKey: it''s\\nsecret');
      INSERT INTO comments (domain_id, name, type, modified_at, comment) VALUES (1, 'a', 'A', 1, 'Ärger €')`);
    const before = await rowsOn(first);
    await context.step("backup", () => backUp(first));
    const names = readdirSync(stored).map((name) => name.replace(/^[\dT-]+Z/, "<time>"));
    const [[, uuid = ""] = []] = await home.query("SHOW STATUS LIKE 'wsrep_cluster_state_uuid'");
    context.check("the bucket", names, [
      `<time>-${uuid.replaceAll("-", "")}.source`,
      "<time>.sql.gz.age",
      "physicalbackup-20260102.xb.gz",
    ]);

    await first.query("UPDATE powerdns.records SET ttl = 1; DELETE FROM powerdns.cryptokeys");
    const damaged = await rowsOn(first);
    await first.run(galeraDump.download, variables);
    await context.step("a load is cut before its end", async () => {
      const cut = `gunzip <"$WORK/dump.sql.gz" | sed '$d' | mariadb --no-defaults --user=root --socket="$MEMBER/socket"`;
      await first.run(cut, variables);
      context.check("no row has changed", await rowsOn(home), damaged);
    });
    await context.step("damaged rows", async () => {
      // As in the pod, the client would read the file as Latin-1.
      await first.run(galeraDump.load, { ...variables, LC_ALL: "C" });
      for (const member of members) {
        context.check(`${member.host.name} has every row`, await rowsOn(member), before);
      }
    });
    await context.step("no database", async () => {
      await first.query("DROP DATABASE powerdns");
      await first.run(`${galeraDump.download}\n${galeraDump.load}`, variables);
      context.check("home has every row", await rowsOn(home), before);
    });
  },
};
