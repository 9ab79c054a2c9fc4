import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { type JsonObject, textAt } from "../../../../base/json";
import type { Drill } from "../../harness/drill";
import { becomesReady, type Context } from "../../grounds/realNode/pods/podDrill";
import { contextOfKubeconfig } from "../../harness/commandContext";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { download, recordedBy, upload } from "../../grounds/daemons/volumes/recordedBucket";
import { folderOf } from "../../../../platform/features/postgres/backups";
import { images } from "../../../../platform/features/postgres/chart";
import { namespace, sharedCluster } from "../../../../platform/features/postgres/databases";
import { archiveNow } from "../../../../platform/features/postgres/recovery";
import { Session } from "../../../../platform/features/postgres/session";
import { renderProgram } from "../../grounds/program";
import { serveBucket } from "./databases";
import {
  areApplied,
  becomesHealthy,
  install,
  otherBackup,
  rendered,
  sectionsWith,
  sqlOf,
} from "../../grounds/realNode/postgres/deployment";
import { backUp, hybrid } from "./hybrid";
import { addStorageClasses } from "./restores";

const app = "chat-bot";

const samples = `CREATE EXTENSION citext;
  CREATE TABLE messages (id serial PRIMARY KEY, text citext UNIQUE, embedding vector(2), file oid);
  INSERT INTO messages (text, embedding) SELECT 'Ärger ' || n, ARRAY[n, -n] FROM generate_series(1, 1000) n;
  UPDATE messages SET file = lo_from_bytea(0, 'attachment') WHERE id = 1`;

const laterSamples = `DELETE FROM messages WHERE id = 2;
  INSERT INTO messages (text) VALUES ('only in the WAL')`;

/** A recovered sequence can be ahead of its table, because the WAL reserves 32 values at once. */
const contents = `SELECT count(*), md5(string_agg(m::text, ' ' ORDER BY id)) FROM messages m;
  SELECT text FROM messages ORDER BY id DESC LIMIT 1;
  SELECT encode(lo_get(file), 'escape') FROM messages WHERE id = 1;
  SELECT least(last_value, (SELECT max(id) FROM messages)) FROM messages_id_seq;
  SELECT tablename, tableowner FROM pg_tables WHERE schemaname = 'public' ORDER BY 1;
  SELECT indexdef FROM pg_indexes WHERE schemaname = 'public' ORDER BY 1;
  SELECT extname FROM pg_extension ORDER BY 1;
  SELECT datcollate FROM pg_database WHERE datname = current_database()`;

const contentsOf = async (context: Context): Promise<string> =>
  `${await sqlOf(context, app)(contents)}\n`;

async function deploy(context: Context, objects?: readonly JsonObject[]): Promise<void> {
  await serveBucket(context);
  await addStorageClasses(context);
  await install(context, await renderProgram(sectionsWith()), objects);
  await becomesHealthy(context, sharedCluster, 3);
  await becomesHealthy(context, "photos-db", 1);
  await areApplied(context);
  await becomesReady(context, app);
}

/** What a restore needs. Clusters that archive start minutes later. */
async function withoutArchiving(): Promise<readonly JsonObject[]> {
  const all = await rendered(sectionsWith({ backup: otherBackup }));
  const ofBucket = all.filter((object) =>
    /^(ObjectStore|Secret|DaemonSet|Service)$/.test(textAt(object, "kind")),
  );
  return [...(await rendered(sectionsWith({}))), ...ofBucket];
}

/** Keeps the recording small: the schedule has made a base backup too. */
function keepLastBackup(folder: string): void {
  const [, ...older] = globSync(`${folder}/base/*`).sort().reverse();
  // The label of a base backup is named after its first segment.
  const labels = globSync(`${folder}/wals/*/*.backup.*`).map((file) => path.basename(file));
  const firstSegment = labels.sort().at(-1)?.slice(0, 24) ?? "";
  const unused = globSync(`${folder}/wals/*/*`).filter((one) => path.basename(one) < firstSegment);
  for (const one of [...older, ...unused]) rmSync(one, { recursive: true });
}

export const recordTo = (directory: string): Drill<RealNodeStage> => ({
  name: "record",
  description: `a base backup of the shared cluster and later WAL are written to ${directory}`,
  run: async (context) => {
    const sql = sqlOf(context, app);
    await context.step("deployment", () => deploy(context));
    context.check("rows before the base backup", await sql(samples), "");
    await backUp(context);
    context.check("rows after it", await sql(laterSamples), "");
    await archiveNow(new Session(contextOfKubeconfig(context.stage.kubeconfigFile)), {
      name: sharedCluster,
    });
    const folder = folderOf({ name: sharedCluster, image: images.postgres });
    await download(`postgres/${folder}`, `${directory}/bucket`);
    keepLastBackup(`${directory}/bucket/postgres/${folder}`);
    writeFileSync(`${directory}/database.txt`, await contentsOf(context));
  },
});

export const recorded: Drill<RealNodeStage> = {
  name: "recorded backup",
  description: "a database is restored from a base backup and WAL of 0.3.0",
  run: async (context) => {
    // Otherwise the part `restores` has left clusters with `otherBackup`.
    if ((await context.stage.pods(namespace)).length === 0) {
      await context.step("deployment", async () => deploy(context, await withoutArchiving()));
    }
    await upload(`${recordedBy("0.3.0")}/bucket/postgres`, "recorded");
    const args = ["--other-stack", "restore", "latest", "--from=recorded", app];
    context.check("exit code", (await hybrid(context, "yes", ...args)).code, 0);
    const expected = readFileSync(`${recordedBy("0.3.0")}/database.txt`, "utf8");
    context.check("data, schema, owner and locale", await contentsOf(context), expected);
  },
};
