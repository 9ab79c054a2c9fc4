import { readFileSync, writeFileSync } from "node:fs";
import { checksumOf } from "../../../../cli/base/files/checksum";
import type { JsonObject } from "../../../../base/json";
import { run } from "../../grounds/daemons/command";
import { claimDirectory, giveTo } from "../../grounds/daemons/container";
import type { Drill, DrillContext } from "../../harness/drill";
import {
  addSnapshot,
  folderOf,
  putObject,
  restic,
  resticIn,
  storedObjects,
} from "../../grounds/daemons/volumes/bucket";
import { download, recordedBy, upload } from "../../grounds/daemons/volumes/recordedBucket";
import { password } from "../../grounds/secrets";
import type { VolumeStage } from "./stage";

const app = "wiki";
const oldFolder = `apps/${app}`;

const inVolumes = (script: string): Promise<string> =>
  run("sh", ["-ec", `mkdir -p "$0/data" "$0/config"; cd "$0"; ${script}`, claimDirectory(app, "")]);

const findAll = "find data config -mindepth 1 ! -name lost+found";

const serverFiles = /^.*\b(config\/\w+|data\/mysql)\/.*\n?/gm;

/** Without owners: a drill that does not run as root has one user. The many files of database servers share a line. */
async function listing(): Promise<string> {
  const all = await inVolumes(
    `${findAll} -printf '%p %M %T@ [%l]\\n' -type f -exec sha256sum {} + | LC_ALL=C sort`,
  );
  const lines = all.match(serverFiles);
  if (lines === null) return all;
  return `${lines.length} lines of servers: ${checksumOf(lines.join(""))}\n${all.replace(serverFiles, "")}`;
}

/** Each kind of consistent copy. That of PostgreSQL is a whole volume. */
export const copySettings: JsonObject = {
  sqlite: ["/data/*.db"],
  backupCopies: { "/data/index": 'echo copied >"$COPY"' },
  containers: [
    { name: "postgres", image: "postgres:15.14", env: { PGDATA: "/config" } },
    { name: "mariadb", image: "mariadb:10.11.14", args: ["--datadir=/data/mysql"] },
  ],
};

/** Needs root, and Debian's servers. They are stopped during the backup. */
const writeDatabases = `sql="CREATE TABLE pages AS SELECT 'recorded' AS title;"
echo live >data/index
python3 -c 'import sqlite3, sys; sqlite3.connect("data/wiki.db").executescript(sys.argv[1])' "$sql"
echo "CREATE DATABASE wiki;
USE wiki;
$sql" >/run/wiki.sql
mariadb-install-db --no-defaults --datadir="$PWD/data/mysql" --innodb-log-file-size=4M --skip-test-db --cross-bootstrap --extra-file=/run/wiki.sql
set -- /usr/lib/postgresql/*/bin
install -d -o nobody /run/wiki
setpriv --reuid nobody "$1/initdb" --no-locale --wal-segsize=1 -U postgres /run/wiki
echo "$sql" | setpriv --reuid nobody "$1/postgres" --single -D /run/wiki postgres
cp -a /run/wiki/. config`;

const writeSamples = `mkdir -p 'data/my pages/empty'
head -c 20000 /dev/urandom >'data/my pages/photo'
echo text >'data/my pages/Ärger.md'
ln -s 'my pages/photo' data/latest
install -m 755 /dev/null data/hook
(umask 077; echo 'debug = false' >config/app.ini)`;

async function hybridApp(context: DrillContext<VolumeStage>, verb: string): Promise<void> {
  const { code, output } = await context.stage.hybrid(["app", verb, app]);
  context.check(`hybrid app ${verb}`, code === 0 ? 0 : output, 0);
}

/** Empties the volumes, and restores them. @returns their listing */
async function restored(context: DrillContext<VolumeStage>): Promise<string> {
  await inVolumes(`${findAll} -delete`);
  await hybridApp(context, "restore");
  return listing();
}

async function restores(context: DrillContext<VolumeStage>, recording: string): Promise<void> {
  const expected = readFileSync(`${recording}/volumes.txt`, "utf8");
  context.check("names, modes, times, links and contents", await restored(context), expected);
}

export const recordTo = (directory: string): Drill<VolumeStage> => ({
  name: "record",
  description: `a backup of two volumes with databases is written to ${directory}`,
  run: async (context) => {
    await inVolumes(writeSamples);
    await inVolumes(writeDatabases);
    await giveTo(1000, claimDirectory(app, ""));
    await hybridApp(context, "backup");
    const index = await restic(app, "dump", "latest", "/volumes/.copies/index");
    context.check("the copies", index.match(/[^/\n]+$/gm), ["wiki.db", "index", "config", "mysql"]);
    await download(folderOf(app), `${directory}/bucket`);
    writeFileSync(`${directory}/volumes.txt`, await restored(context));
  },
});

export const recorded: Drill<VolumeStage> = {
  name: "recorded backup",
  description:
    "repositories of 0.3.0 to 0.5.0 restore empty volumes; the first stays as it is, until a backup of 0.4.0 succeeds it",
  run: async (context) => {
    const { stage } = context;
    await upload(`${recordedBy("0.3.0")}/bucket/${oldFolder}`, oldFolder);
    const stored = () =>
      storedObjects(app, oldFolder).then((all) => all.map(({ key }) => key).toSorted());
    const before = await stored();
    await restores(context, recordedBy("0.3.0"));
    // The later scenarios keep the files of the last one, which has the fewest.
    for (const recording of [recordedBy("0.5.0"), recordedBy("0.4.0")]) {
      await upload(`${recording}/bucket/${folderOf(app)}`, folderOf(app));
      await restores(context, recording);
    }
    await hybridApp(context, "backup");
    context.check("faults of the maintenance", await stage.maintain(), []);
    context.check("the old repository", await stored(), before);

    const oldApp = "apps/shop";
    const old = (...args: readonly string[]) => resticIn(oldApp, password, ...args);
    await old("init");
    await old("backup", "--host=app", "--time=2020-01-01 03:13:00", "--tag=age-old", "/etc/hosts");
    for (const { key, content } of await storedObjects("shop", `${oldApp}/snapshots`)) {
      await putObject(key, content, new Date("2020-01-01T03:13:00Z"));
    }
    await restic("shop", "init");
    await addSnapshot("shop", 0);
    await stage.maintain();
    context.check(
      "the last old backup beside a new one",
      (await old("snapshots")).match(/age-old/g),
      ["age-old"],
    );
    await addSnapshot("shop", 31);
    context.check("faults of the maintenance", await stage.maintain(), []);
    context.check(
      "beside one that is older than the retention",
      await old("snapshots", "--json"),
      "[]\n",
    );
  },
};
