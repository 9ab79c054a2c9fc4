import { once } from "node:events";
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
} from "node:fs";
import { pathOf } from "../../../../cli/backups/volumes/snapshots";
import { restoreScript, salvageScript } from "../../../../platform/apps/components/backupScripts";
import { claimBackupScript } from "../../../../platform/backups/components/claims/podScripts";
import { claimBackupPod } from "../../../../platform/backups/components/claims/pods";
import { type Json, objectAt, objectsAt, textAt } from "../../../../base/json";
import { skipPatterns } from "../../../../platform/backups/model/skipPatterns";
import { readAccounts, startTransfers } from "../../../support/sqliteAccounts";
import { claimDirectory, giveTo, hasUsers, podDirectory } from "../../grounds/daemons/container";
import {
  addSnapshot,
  deleteObject,
  restic,
  storedObjects,
} from "../../grounds/daemons/volumes/bucket";
import type { Drill } from "../../harness/drill";
import { podOfCronJob, start } from "./longBackups";
import { loseFiles, startScript } from "./onePass";
import { commands, type Context, filesOf, write } from "./owner";
import type { VolumeStage } from "./stage";

const app = "report";
const volume = claimDirectory(app, "data");
const consistent = ["ok", "0"];
const small = { accounts: 10, pauseSeconds: 3_600 };

async function startAfresh(): Promise<void> {
  for (const { key } of await storedObjects(app)) await deleteObject(key);
  await loseFiles();
  await write(`${volume}/db`, "notes", "no database");
}

function setAge(file: string, days: number): void {
  const time = new Date(Date.now() - days * 86_400_000);
  utimesSync(file, time, time);
}

/** Creates a database in WAL mode that no program has open. */
async function addClosed(file: string): Promise<void> {
  await (
    await startTransfers(file, "WAL", small)
  )();
  await readAccounts(file);
}

export const sqliteOfApp: Drill<VolumeStage> = {
  name: "SQLite of an application",
  description: "each database returns consistent, or the backup is incomplete",
  run: async (context) => {
    const { backUp, restore, list } = commands(context, app);
    await startAfresh();
    const [busy, resting] = [`${volume}/db/rollback`, `${volume}/db/resting`];
    await addClosed(resting);
    const odd = [Buffer.from(` "a' $(b) \\ *?[c] `), Buffer.from([0x2d, 0xff, 0xfe])];
    const oddFiles = odd.map((name) => Buffer.concat([Buffer.from(`${volume}/db/`), name]));
    for (const file of oddFiles) copyFileSync(resting, file);
    setAge(resting, 9);
    const stop = await startTransfers(busy, "DELETE");
    await giveTo(1000, `${volume}/db`);
    await backUp().finally(stop);
    const copies = await restic(app, "dump", "latest", "/volumes/.copies/index");
    context.check("copies", copies.trim().split("\n").length, 3);
    const live = (await restic(app, "ls", "latest", "/volumes/data/db")).match(/(?<=\/db\/).+/g);
    context.check("live files in the backup", live, ["notes", "resting"]);

    await loseFiles();
    await restore(0);
    context.check("files after the restore", readdirSync(`${volume}/db`).length, 5);
    context.check("the database under a writer", (await readAccounts(busy)).state, consistent);
    context.check(
      "closed databases with odd names have their bytes",
      oddFiles.map((file) => readFileSync(file).equals(readFileSync(resting))),
      [true, true],
    );

    rmSync(resting);
    await (
      await startTransfers(resting, "WAL", { ...small, accounts: 3 })
    )();
    rmSync(resting);
    await giveTo(1000, `${volume}/db`);
    await restore(0);
    context.check(
      "a lost database without a copy returns without the log of another",
      readdirSync(`${volume}/db`).filter((name) => name.startsWith("resting")),
      ["resting"],
    );

    const complete = await filesOf(app);
    const writesMeanwhile = (request: string): undefined => {
      if (/^PUT .*\/locks\//.test(request)) setAge(resting, 0);
    };
    const output = await context.stage.proxy.during(writesMeanwhile, () => backUp(1));
    context.check(
      "a database that leaves its rest during the backup is reported",
      output.includes("/volumes/data/db/resting: was written during the backup") || output,
      true,
    );
    const incomplete: readonly string[] = (await list()).match(/\w{8}(?= .*incomplete)/g) ?? [];
    context.check("incomplete backups", incomplete.length, 1);
    await restore(0, ["--replace"]);
    context.check("a restore takes the complete backup", await filesOf(app), complete);
    await restore(0, ["--replace", "--at", incomplete[0] ?? "none"]);
    context.check(
      "its id restores the incomplete one",
      Date.now() - statSync(resting).mtimeMs < 86_400_000,
      true,
    );
  },
};

export const sqliteAlone: Drill<VolumeStage> = {
  name: "SQLite alone on its volume",
  description: "--replace deletes later files although the backup has nothing but a copy",
  run: async (context) => {
    const { backUp, restore } = commands(context, app);
    const names = (): readonly string[] =>
      readdirSync(volume).filter((name) => name !== "lost+found");
    await startAfresh();
    await loseFiles();
    await addClosed(`${volume}/store`);
    await giveTo(1000, `${volume}/store`);
    await backUp();
    await write(`${volume}/later`, "file", "newer than the backup");
    const output = await restore(0);
    context.check("a restore names them", /new +\/later/.test(output) || output, true);
    context.check("and keeps them", names(), ["later", "store"]);
    await restore(0, ["--replace"]);
    context.check("files after --replace", names(), ["store"]);
    context.check("the database", (await readAccounts(`${volume}/store`)).state, consistent);
  },
};

let pods = 0;

/** Runs the containers of the pod that backs up a claim, as root, with the login of the application. */
async function backUpClaim(context: Context, variables: Readonly<Record<string, string>> = {}) {
  const item = { namespace: app, name: "data", site: "home" } as const;
  const pod = objectAt(claimBackupPod(item, true) as unknown as Json, "spec");
  const [login = {}] = objectsAt(podOfCronJob(context, app, "backup"), "containers");
  const own = `${podDirectory}/claim-${++pods}`;
  const volumes = { tmp: `${own}/tmp`, "consistent--copies": `${own}/copies` };
  for (const directory of Object.values(volumes)) mkdirSync(directory, { recursive: true });
  const run = async (container: Json, script: string | undefined, more = {}) => {
    const one = { ...pod, containers: [container] };
    const { child, logFile } = start(context, app, one, script, more, volumes);
    const [code] = (await once(child, "exit")) as [number];
    return { code, log: readFileSync(logFile, "utf8") };
  };
  const skips = { SKIPS: skipPatterns(["media"], []) };
  const [sqlite = {}] = objectsAt(pod, "initContainers");
  const copied = await run(sqlite, undefined, { ...skips, ...variables });
  if (copied.code !== 0) return copied;
  const main = { ...objectsAt(pod, "containers")[0], env: objectsAt(login, "env") };
  return run(main, claimBackupScript, { ...skips, NAME: "data", SERIES: "claim" });
}

const snapshotsOfClaim = async () =>
  objectsAt(JSON.parse(await restic(app, "snapshots", "--host=claim", "--json")) as Json);

export const sqliteOfClaim: Drill<VolumeStage> = {
  name: "SQLite of a claim",
  description: "a claim or a share gets its copies through a read-only mount, and keeps its series",
  run: async (context) => {
    const backUp = async (what: string, expected: number, variables = {}): Promise<string> => {
      const { code, log } = await backUpClaim(context, variables);
      context.check(what, code === expected ? code : log, expected);
      return log;
    };
    await startAfresh();
    await backUp("a backup without a database", 0);
    mkdirSync(`${volume}/media`);
    await addClosed(`${volume}/media/left-out`);
    const file = `${volume}/db/store`;
    const stop = await startTransfers(file, "WAL");
    await giveTo(1000, `${volume}/db`);
    chmodSync(file, 0o600);
    try {
      await backUp("a backup under a writer", 0);
      const log = await backUp("a backup without room", 1, { ROOM_BYTES: "1000000" });
      context.check("its reason", log.includes("/db/store: no room for its copy") || log, true);
    } finally {
      await stop();
    }
    const [plain, copied, failed] = await snapshotsOfClaim();
    const id = textAt(copied, "id");
    context.check("a skipped database", (await restic(app, "ls", id)).includes("left-out"), false);
    context.check("its series", pathOf(copied ?? {}), "/volumes/data");
    context.check("its parent", textAt(copied, "parent"), textAt(plain, "id"));
    context.check("the backup without room", JSON.stringify(failed).includes('"failed"'), true);
    const original = await restic(app, "ls", textAt(failed, "id"), "/volumes/data/db");
    context.check("it has the original", original.includes("/db/store-wal"), true);

    const asRoot = { securityContext: { runAsUser: 0 } };
    for (const [script, variables, directory] of [
      [restoreScript, {}, `${volume}/db`],
      [salvageScript, { NAME: "data", BELOW: "db" }, volume],
    ] as const) {
      const all = { SNAPSHOT: id, OVERWRITE: "always", ...variables };
      const { code, log } = await startScript(context, all, asRoot, {}, script).ended;
      const names = readdirSync(directory).filter((name) => name !== "lost+found");
      context.check(
        `files in ${directory}`,
        [code === 0 || log, names.toSorted()],
        [true, ["notes", "store"]],
      );
      const { uid, mode } = statSync(`${directory}/store`);
      context.check("owner and mode", [uid, mode & 0o777], [hasUsers() ? 1000 : 0, 0o600]);
      context.check("the database", (await readAccounts(`${directory}/store`)).state, consistent);
    }

    await addSnapshot(app, -31, -31, "later");
    context.check("faults of the maintenance", await context.stage.maintain(app), []);
    const kept = (await snapshotsOfClaim()).map((snapshot) => textAt(snapshot, "id"));
    context.check("the backups after 31 days", kept, [id, textAt(failed, "id")]);
  },
};
