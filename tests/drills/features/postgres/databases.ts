import { once } from "../../../../cli/base/once";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import type { Drill } from "../../harness/drill";
import { becomesReady, type Context } from "../../grounds/realNode/pods/podDrill";
import { drillAddress } from "../../grounds/realNode/network";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import {
  appBackups,
  bucketHost,
  bucketPort,
  startBucket,
} from "../../grounds/daemons/volumes/bucket";
import { FaultyProxy } from "../../grounds/daemons/volumes/faultyProxy";
import { namespace } from "../../../../platform/features/postgres/databases";
import {
  apps,
  areApplied,
  becomesHealthy,
  formerImage,
  install,
  nodesOf,
  rendered,
  sectionsWith,
  sqlOf,
} from "../../grounds/realNode/postgres/deployment";
import { renderProgram } from "../../grounds/program";

const image = formerImage.name;

async function deploy(context: Context): Promise<void> {
  // They end before the upgrade. Its files count as memory, and conda-forge's old server would load the new library.
  const instance = { libraries: ["auto_explain"], memoryMiB: 256 };
  const passwords = { "hybrid-postgres-wiki": "old-wiki" };
  await install(context, await renderProgram(sectionsWith({ image }, instance), { passwords }));
  await becomesHealthy(context, "postgres", 3);
  await becomesHealthy(context, "photos-db", 1);
  await areApplied(context);
  for (const app of Object.keys(apps)) await becomesReady(context, app);
  context.check("shared cluster", await nodesOf(context, "postgres"), ["home-1", "vps-0", "vps-1"]);
  context.check("own instance", await nodesOf(context, "photos-db"), ["home-1"]);
}

async function use(context: Context): Promise<void> {
  const [wiki, bot] = [sqlOf(context, "wiki"), sqlOf(context, "chat-bot")];
  const page = "CREATE TABLE pages AS SELECT 'Ärger' AS title; SELECT lower(title) FROM pages";
  context.check("by the variables of libpq", await wiki(page), "ärger");
  const byUrl = await wiki("SELECT current_user", '"$DATABASE_URL"');
  context.check("by the URL", byUrl, "app_wiki");
  context.check("pgvector", await bot("SELECT '[0,3]'::vector <-> '[4,0]'"), "5");
  const locale = "SELECT datcollate FROM pg_database WHERE datname = current_database()";
  context.check("a locale of its own", await bot(locale), "C");
  const photos = sqlOf(context, "photos");
  const library = "SELECT count(*) FROM pg_settings WHERE name = 'auto_explain.log_analyze'";
  context.check("a library in its own instance", await photos(library), "1");

  const refusal = async (sql: string, options?: string): Promise<string> => {
    const output = await bot(sql, options);
    return /rejects connection|authentication failed|permission denied/.exec(output)?.[0] ?? output;
  };
  for (const database of ["app_wiki", "postgres", "template1"]) {
    const seen = await refusal("SELECT 1", `-d ${database}`);
    context.check(`chat-bot connects to ${database}`, seen, "rejects connection");
  }
  const asWiki = await refusal("SELECT 1", "-U app_wiki -d app_wiki");
  context.check("chat-bot logs in as wiki", asWiki, "authentication failed");
  for (const sql of ["SET ROLE app_wiki", "SELECT pg_ls_dir('base')", "CREATE DATABASE more"]) {
    context.check(`chat-bot: ${sql}`, await refusal(sql), "permission denied");
  }
}

/** An application that returns gets a new password. */
async function removeAndAdd(context: Context): Promise<void> {
  const { stage } = context;
  const objects = ["databases/wiki", "databaseroles/wiki", "secrets/wiki-password"];
  await stage.kubectl("delete", "-n", namespace, ...objects);
  const isOfWiki = (object: JsonObject): boolean =>
    ["name", "namespace"].some((key) => textAt(object, "metadata", key).startsWith("wiki"));
  await stage.apply((await rendered(sectionsWith({ image }))).filter(isOfWiki));
  await areApplied(context);
  const wiki = sqlOf(context, "wiki");
  context.check(
    "the old password",
    (await wiki("SELECT 1")).includes("authentication failed"),
    true,
  );
  await stage.kubectl("delete", "pods", "-n", "wiki", "--all", "--grace-period=1");
  await becomesReady(context, "wiki");
  context.check("its data", await wiki("SELECT title FROM pages"), "Ärger");
}

export const bucketProxy = once(() => new FaultyProxy(bucketPort + 1, bucketPort));

export async function serveBucket({ stage }: Context): Promise<void> {
  const server = await stage.authority.sign({ subject: "CN=bucket", names: [bucketHost] });
  await startBucket(
    { cert: server.certificatePem, key: server.privateKeyPem },
    drillAddress,
    bucketProxy().port,
  );
}

/** Each instance restarts with the container of the plugin. */
async function addBackup(context: Context): Promise<void> {
  const { stage } = context;
  await serveBucket(context);
  await install(context, await renderProgram(sectionsWith({ image, backup: appBackups })));
  const hasPlugin = (pod: JsonObject): boolean =>
    objectsAt(pod, "status", "initContainerStatuses").some(
      ({ name, ready }) => name === "plugin-barman-cloud" && ready === true,
    );
  const count = async () =>
    (await stage.pods(namespace, "cnpg.io/podRole=instance")).filter(hasPlugin).length;
  await context.eventually("instances with the plugin", 4, count, 900);
  await becomesHealthy(context, "postgres", 3);
  await becomesHealthy(context, "photos-db", 1);
  await context.eventually("the data", "Ärger", () => sqlOf(context, "wiki")("TABLE pages"));
}

export const databases: Drill<RealNodeStage> = {
  name: "databases",
  description: "each application reaches its own database and no other, and finds it again",
  run: async (context) => {
    await context.step("deployment", () => deploy(context));
    await context.step("access", () => use(context));
    await context.step("a removed application returns", () => removeAndAdd(context));
    await context.step("a backup is added", () => addBackup(context));
  },
};
