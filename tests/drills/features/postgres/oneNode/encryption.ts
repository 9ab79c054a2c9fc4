import { randomUUID } from "node:crypto";
import { findHolders, searchesOf } from "../../../../../cli/backups/data/searches";
import { thisMachine } from "../../../../../cli/base/machine";
import { Wait } from "../../../../../cli/base/wait";
import { extended } from "../../../../../cli/stack/context";
import { backUpInNewPlace } from "../../../../../cli/deploy/up/firstBaseBackups";
import { type JsonObject, mergeJson, objectAt, textAt } from "../../../../../base/json";
import { seconds } from "../../../grounds/daemons/command";
import { appBackups, storedObjects } from "../../../grounds/daemons/volumes/bucket";
import { objectsWith } from "../../../grounds/daemons/volumes/leaks";
import { becomesReady, type Context, shellOf } from "../../../grounds/realNode/pods/podDrill";
import {
  areApplied,
  becomesHealthy,
  install,
  sqlOf,
} from "../../../grounds/realNode/postgres/deployment";
import type { RealNodeStage } from "../../../grounds/realNode/stage";
import type { Drill } from "../../../harness/drill";
import { archiveServer, bucketSecret } from "../../../../../platform/features/postgres/backups";
import { namespace, sharedCluster } from "../../../../../platform/features/postgres/databases";
import { archiveNow } from "../../../../../platform/features/postgres/recovery";
import { Session } from "../../../../../platform/features/postgres/session";
import { serveBucket } from "../databases";
import { withPlainBucket } from "../plainBucket";
import { addStorageClasses } from "../restores";
import { backupContextOf } from "./move";
import { databaseCount, oneNodeProgram } from "./stack";

const backup = { ...appBackups, prefix: "update" };

/** An object as release 0.8.0 has it: Barman uploads to the bucket itself. */
function withoutServer(object: JsonObject): readonly JsonObject[] {
  const key = (name: string) => ({ name: bucketSecret.name, key: name });
  const s3Credentials = { accessKeyId: key("accessKeyId"), secretAccessKey: key("secretKey") };
  const former: Readonly<Record<string, JsonObject>> = {
    ObjectStore: {
      spec: { configuration: { endpointURL: backup.endpoint.slice(0, -1), s3Credentials } },
    },
    Cluster: { metadata: { annotations: { "hybrid.cluster/archive": "us-east-1, public roots" } } },
  };
  if (textAt(object, "metadata", "name").startsWith(archiveServer.name)) return [];
  return [objectAt(mergeJson(object, former[textAt(object, "kind")] ?? {}))];
}

async function run(context: Context): Promise<void> {
  const { stage } = context;
  const [program, wiki, log] = [await oneNodeProgram(backup), sqlOf(context, "wiki"), console.log];
  const given = backupContextOf(context, program.settings);
  const data = extended(given, { run: withPlainBucket(given.run) });
  const deploy = async (objects: readonly JsonObject[]) => {
    await install(context, program, objects);
    for (const cluster of [sharedCluster, "photos-db"]) await becomesHealthy(context, cluster, 1);
    await areApplied(context, databaseCount);
    await becomesReady(context, "wiki");
    const searches = searchesOf(program.settings).filter(({ what }) => what === "databases");
    const [found] = (await findHolders(data, ["wiki"], searches)).holders;
    if (found === undefined) throw new Error("wiki has no database");
    await backUpInNewPlace(found, log, new Wait(thisMachine.clock, stage.signal, log));
    return found;
  };
  const write = async (): Promise<{ readonly text: string; readonly time: string }> => {
    const text = randomUUID();
    const insert = `CREATE TABLE IF NOT EXISTS diary (text text); INSERT INTO diary VALUES ('${text}')`;
    await wiki(`${insert}; SELECT pg_sleep(1)`);
    const time = new Date().toISOString();
    await seconds(1);
    await archiveNow(new Session(data), { name: sharedCluster });
    return { text, time };
  };
  const isReadable = async ({ text }: { readonly text: string }): Promise<boolean> =>
    objectsWith(text, await storedObjects("", backup.prefix)).length > 0;

  if ((await stage.pods("wiki")).length === 0) {
    await serveBucket(context);
    await addStorageClasses(context);
  }
  const objects = program.objectsOf("features", "apps");
  await context.step("as 0.8.0", () => deploy(objects.flatMap(withoutServer)));
  const first = await write();
  context.check("the bucket shows a row", await isReadable(first), true);
  const holder = await context.step("the update", () => deploy(objects));
  const [second] = [await write(), await write()];
  await holder.backUp(log);
  context.check("the bucket shows a later row", await isReadable(second), false);

  await context.step("a moment after the update", async () => {
    const restore = await holder.prepareRestore?.({ backup: { id: "", time: second.time }, log });
    await restore?.write(true);
    await restore?.cleanUp?.();
    await context.eventually("its rows", `${first.text}\n${second.text}`, () =>
      wiki("TABLE diary"),
    );
  });
  await context.step("the server is away", async () => {
    const inPrimary = shellOf(context, namespace, `service/${sharedCluster}-rw`, "postgres");
    const metric = 'cnpg_collector_pg_wal_archive_status{value="ready"}';
    const waits = async (): Promise<boolean> =>
      Number(
        await inPrimary(`wget -qO- 127.0.0.1:9187/metrics | grep -F '${metric}' | cut -d' ' -f2`),
      ) > 0;
    await stage.kubectl(
      "delete",
      "daemonset",
      "-n",
      namespace,
      archiveServer.name,
      "--cascade=foreground",
    );
    await wiki("INSERT INTO diary VALUES ('meanwhile')");
    await archiveNow(new Session(data), { name: sharedCluster }, 1);
    await context.eventually("the metric of WalArchiveBehind counts WAL", true, waits);
    await stage.apply(objects.filter(({ kind }) => kind === "DaemonSet"));
    await context.eventually("it counts WAL after the server has returned", false, waits, 300);
  });
}

export const encryption: Drill<RealNodeStage> = {
  name: "encryption",
  description: "after the update from 0.8.0, no object has a new row, and a moment is restored",
  run,
};
