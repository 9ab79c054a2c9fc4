import type { ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type JsonObject, objectAt, textAt } from "../../../../../base/json";
import { messageOf } from "../../../../../base/messageOf";
import {
  archiveHost,
  archiveServer,
  storeName,
} from "../../../../../platform/features/postgres/backups";
import { namespace } from "../../../../../platform/features/postgres/databases";
import { runningProcesses, withDescendants } from "../../../../../simulation/runningProcesses";
import { exampleInput } from "../../../../support/examples";
import { DrillBucket } from "../../../grounds/cluster/bucket";
import { seconds, waitFor } from "../../../grounds/daemons/command";
import {
  containerCommands,
  localHosts,
  podDirectory,
  startContainer,
} from "../../../grounds/daemons/container";
import { runInside } from "../../../grounds/daemons/inside";
import { missingPrerequisites, programOf } from "../../../grounds/daemons/prerequisites";
import { runDrills } from "../../../grounds/daemons/run";
import { type Fault, FaultyProxy } from "../../../grounds/daemons/volumes/faultyProxy";
import { pinnedRclone } from "../../../grounds/daemons/volumes/kubelet";
import { objectsWith } from "../../../grounds/daemons/volumes/leaks";
import { renderProgram } from "../../../grounds/program";
import type { Drill, DrillContext, Interruptible } from "../../../harness/drill";
import { postgresPrograms } from "./ground";
import { installPrograms, Instance, type Place, placeOf } from "./instance";

/*
 * `node start.js tests/drills/backups/restoreWhole/databases/archiveServer.ts`: the rendered archive server between real
 * Barman and a bucket, without a cluster. Each part needs those before it.
 * Exit code 0: passed; 1: failed; 3: a prerequisite is missing.
 */

const [bucketPort, proxyPort] = [9440, 9441];
const endpoint = `http://127.0.0.1:${proxyPort}`;
const log = `${podDirectory}/archive.log`;

class Ground implements Interruptible {
  public readonly signal = new AbortController().signal;
  public readonly bucket = new DrillBucket(`127.0.0.1:${bucketPort}`);
  public readonly proxy = new FaultyProxy(proxyPort, bucketPort);
  public readonly database = new Instance("drill", "0");
  public readonly place: Place;
  #server: ChildProcess | undefined;

  public constructor(private readonly objects: readonly JsonObject[]) {
    const store = objectAt(this.#find("ObjectStore", storeName), "spec");
    this.place = placeOf(store, "db", (name, key) =>
      textAt(this.#find("Secret", name), "stringData", key),
    );
  }

  public async startServer(): Promise<void> {
    const pod = objectAt(this.#find("DaemonSet", archiveServer.name), "spec", "template", "spec");
    const [container = {}] = pod["containers"] as readonly JsonObject[];
    const programs = { rclone: programOf(pinnedRclone) };
    const { objects } = this;
    this.#server = startContainer({ namespace, pod, container, objects, programs, logFile: log });
    await waitFor(
      async () => (await fetch(`http://127.0.0.1:${archiveServer.port}`)).status === 403,
      () => `the server does not start: ${readFileSync(log, "utf8")}`,
    );
  }

  public async killServer(): Promise<void> {
    if (this.#server?.kill("SIGKILL")) await once(this.#server, "exit");
    await seconds(1);
  }

  public get peakMiB(): number {
    const all = runningProcesses();
    const own = withDescendants(
      all,
      all.filter(({ pid }) => pid === this.#server?.pid),
    );
    const peakOf = ({ pid }: { readonly pid: number }): number =>
      Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1_024;
    return Math.round(Math.max(...own.map(peakOf)));
  }

  /** The base backups that have their data, without the suffix of the file. */
  public async bases(): Promise<readonly string[]> {
    return (await this.bucket.keys("")).flatMap((key) => /(\w+)\/data\.tar/.exec(key)?.[1] ?? []);
  }

  #find(kind: string, name: string): JsonObject | undefined {
    return this.objects.find(
      (one) => one["kind"] === kind && textAt(one, "metadata", "name") === name,
    );
  }
}

type Context = DrillContext<Ground>;

const outcomeOf = (work: Promise<unknown>): Promise<string> => work.then(() => "", messageOf);

/** Recovers another instance. @returns the result of a query there */
async function recovered({ stage }: Context, backupID: string, query: string): Promise<string> {
  const copy = new Instance("copy", "0");
  await copy.recover(stage.place, { backupID });
  return copy.sql(query).finally(() => copy.destroy());
}

async function encryption(context: Context): Promise<void> {
  const { bucket, database, place } = context.stage;
  const [clear, secret] = [randomUUID(), randomUUID()];
  const leaks = async (text: string) =>
    objectsWith(text, await bucket.objects()).map((key) => key.split("/")[2]);
  const write = async (to: Place, text: string): Promise<void> => {
    await database.archiveTo(to, false);
    await database.sql(`INSERT INTO rows VALUES ('${text}')`);
    await database.archiveSegment();
    await database.backUp(to);
  };
  await database.initialize();
  await database.sql("CREATE TABLE rows (text text)");
  context.check("an empty folder is usable", await outcomeOf(database.requireEmpty(place)), "");
  await write({ ...place, endpoint }, clear);
  context.check("without the server, a row is in", await leaks(clear), ["base", "wals"]);
  const before = await bucket.keys("");
  await write(place, secret);
  context.check("with the server, a row is in", await leaks(secret), []);
  const added = (await bucket.keys("")).filter((key) => !before.includes(key));
  context.check(
    "new files without the suffix",
    added.filter((key) => !key.endsWith(".bin")),
    [],
  );
  for (const base of await context.stage.bases())
    context.check(
      `rows from ${base}`,
      await recovered(context, base, "TABLE rows"),
      `${clear}\n${secret}`,
    );

  const key = before.find((one) => one.endsWith("0001.gz")) ?? "";
  const earlier = await bucket.request("GET", key);
  await database.upload(place, "000000010000000000000001", secret);
  context.check("a second upload of a file is in", await leaks(secret), []);
  context.check("its former form", earlier.equals(await bucket.request("GET", key)), true);
  await bucket.request("DELETE", `${key}.bin`);
}

async function access(context: Context): Promise<void> {
  const { database, place } = context.stage;
  const url = `${place.endpoint}/drill/postgres/db/base/${(await context.stage.bases()).at(-1)}/data.tar.gz`;
  context.check("without a login", (await fetch(url)).status, 403);
  const refused = await outcomeOf(database.lastBackup({ ...place, secretKey: "wrong" }));
  context.check("with a wrong login", /403|Signature|Forbidden/.test(refused) || refused, true);
  context.check("with its login", await outcomeOf(database.lastBackup(place)), "");
}

async function failingBucket(context: Context): Promise<void> {
  const { database, place, proxy } = context.stage;
  const isRefused = async (what: string, work: Promise<unknown>): Promise<void> => {
    const outcome = await outcomeOf(work);
    context.check(what, /exception|Expected empty archive|Error/.test(outcome) || outcome, true);
  };
  await isRefused("a new cluster in a used folder", database.requireEmpty(place));
  for (const answer of [403, 503] as const) {
    // The server remembers a listing for some seconds.
    await seconds(6);
    await proxy.during(
      () => answer,
      async () => {
        await isRefused(
          `the same while the bucket answers ${answer}`,
          database.requireEmpty(place),
        );
        if (answer === 403) await isRefused("the list of backups", database.lastBackup(place));
      },
    );
  }
  const refusesUploads: Fault = (line) => (/^(PUT|POST)/.test(line) ? 403 : undefined);
  await proxy.during(refusesUploads, () =>
    isRefused("a refused upload", database.upload(place, "00000001000000FF000000FF", "WAL")),
  );
}

const waiting = "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'";

async function largeBackup(context: Context): Promise<void> {
  const { stage } = context;
  const { database, place, proxy } = stage;
  // Random bytes, which write no WAL.
  const sizeMiB = 256;
  await database.sql(`COPY (SELECT) TO PROGRAM 'head -c ${sizeMiB}M /dev/urandom >large'`);
  const before = await stage.bases();
  let killed: Promise<void> | undefined;
  const killsServer: Fault = (line) => {
    if (/data\.tar.*partNumber=3\b/.test(line)) killed ??= stage.killServer();
    return undefined;
  };
  const outcome = await proxy.during(killsServer, () => outcomeOf(database.backUp(place)));
  await killed;
  context.check("a backup whose server is killed fails", outcome !== "", true);
  context.check("the base backups", await stage.bases(), before);
  await database.sql("INSERT INTO rows VALUES ('meanwhile'); SELECT pg_switch_wal()");
  await seconds(3);
  context.check("WAL waits on the disk", Number(await database.sql(waiting)) > 0, true);
  await stage.startServer();
  await context.eventually("WAL that waits", "0", () => database.sql(waiting), 180);

  context.measure("memory of the idle server", `${stage.peakMiB} MiB`);
  await context.step(`a base backup of ${sizeMiB} MiB`, () => database.backUp(place));
  await database.archiveSegment();
  const contents = "SELECT count(*), md5(pg_read_binary_file('large')) FROM rows";
  const restored = await recovered(context, (await stage.bases()).at(-1) ?? "", contents);
  context.check("its rows and its file", restored, await database.sql(contents));
  context.measure("peak memory of the server", `${stage.peakMiB} MiB`);
  context.check("it never has half of the backup", stage.peakMiB < sizeMiB / 2, true);
}

const drills: readonly Drill<Ground>[] = [
  {
    name: "encryption",
    description: "no object has a row, and a recovery crosses from the unencrypted files",
    run: encryption,
  },
  { name: "access", description: "only Barman's login reads the archive", run: access },
  {
    name: "failing bucket",
    description: "an error of the bucket is no empty archive, and no successful upload",
    run: failingBucket,
  },
  {
    name: "large backup",
    description: "a killed server leaves no base backup, and its memory does not grow with one",
    run: largeBackup,
  },
];

const needs = { commands: containerCommands, programs: [...postgresPrograms, "gofakes3"] };

runInside(
  __filename,
  () => missingPrerequisites(needs),
  async () => {
    await localHosts([archiveHost]);
    await installPrograms();
    const postgres = { backup: { bucket: "drill", endpoint } };
    const program = await renderProgram({ ...exampleInput("one-vm"), postgres });
    const ground = new Ground(program.objectsOf("features"));
    // It starts while the bucket is away.
    await ground.proxy.during(
      () => 503,
      () => ground.startServer(),
    );
    await ground.bucket.started();
    const code = await runDrills(ground, drills);
    if (code !== 0) console.log(readFileSync(log, "utf8").slice(-4_000));
    return code;
  },
  { reapsOrphans: true },
);
