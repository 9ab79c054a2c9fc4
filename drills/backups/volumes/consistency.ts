import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { run } from "../../grounds/daemons/command";
import { claimDirectory, giveTo } from "../../grounds/daemons/container";
import type { Drill } from "../../harness/drill";
import { restic } from "../../grounds/daemons/volumes/bucket";
import { commands, write } from "./owner";
import type { VolumeStage } from "./stage";

/**
 * Moves money between accounts, and counts the transfers, until it is killed. Each transaction changes pages all over
 * a file of 40 MiB, and checkpoints follow each other, so a copy of the live files is torn.
 */
const writer = `
import random, sqlite3, sys, time
db = sqlite3.connect(sys.argv[1], isolation_level=None)
db.executescript("""
  PRAGMA journal_mode = WAL; PRAGMA wal_autocheckpoint = 20; PRAGMA synchronous = OFF;
  CREATE TABLE accounts (id INTEGER PRIMARY KEY, money, padding);
  CREATE TABLE transfers (id INTEGER PRIMARY KEY);
  WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10000)
  INSERT INTO accounts SELECT i, 0, zeroblob(4000) FROM n;""")
print("ready", flush=True)
while True:
    db.execute("BEGIN")
    for money in (1, -1, 2, -2, 4, -4):
        db.execute("UPDATE accounts SET money = money + ? WHERE id = ?", (money, random.randint(1, 10000)))
    db.execute("INSERT INTO transfers DEFAULT VALUES")
    db.execute("COMMIT")
    time.sleep(0.002)
`;

const reader = `
import sqlite3, sys
db = sqlite3.connect(sys.argv[1])
queries = "PRAGMA integrity_check", "SELECT sum(money) FROM accounts", "SELECT count(*) FROM transfers"
print(*(db.execute(query).fetchone()[0] for query in queries))
`;

export const consistency: Drill<VolumeStage> = {
  name: "consistency",
  description: "SQLite that is written during the backup, and a script's copy, return consistent",
  run: async (context) => {
    const { backUp, restore } = commands(context, "shop");
    const volume = claimDirectory("shop", "data");
    const directory = `${volume}/my [1] $HOME`;
    const file = `${directory}/shop.db`;
    const read = async () => {
      const [integrity, money, transfers] = (await run("python3", ["-c", reader, file])).split(" ");
      return { state: [integrity, money], transfers: Number(transfers) };
    };
    mkdirSync(directory, { recursive: true });
    await write(`${volume}/index`, "part", "live");
    await write(directory, "notes.db", "no database");
    const child = spawn("python3", ["-c", writer, file], { stdio: ["ignore", "pipe", "inherit"] });
    await once(child.stdout, "data");
    await giveTo(1000, directory);
    const atStart = (await read()).transfers;
    await backUp().finally(() => child.kill("SIGKILL"));
    await once(child, "exit");
    context.check(
      "the killed writer leaves its log",
      readdirSync(directory).includes("shop.db-wal"),
      true,
    );
    const saved = (await restic("shop", "ls", "latest", "/volumes/data", "--recursive")).match(
      /\w+\.db\S*/g,
    );
    context.check("live files in the backup", saved, ["notes.db"]);

    await restore(0, ["--replace"]);
    context.check("files after the restore", readdirSync(directory).toSorted(), [
      "notes.db",
      "shop.db",
    ]);
    const restored = await read();
    context.check("integrity, and the sum of all accounts", restored.state, ["ok", "0"]);
    context.check(
      "it has transfers from the time of the backup",
      restored.transfers > atStart,
      true,
    );
    context.check("the copy of the script", readdirSync(`${volume}/index`), ["all"]);

    await write(`${volume}/index`, "all", "newer");
    rmSync(file);
    await write(directory, "shop.db-wal", "of a lost database");
    await restore(0);
    context.check("a lost database returns without the log", readdirSync(directory).toSorted(), [
      "notes.db",
      "shop.db",
    ]);
    context.check("newer files stay", readFileSync(`${volume}/index/all`, "utf8"), "newer");

    const undo = await restic("shop", "snapshots", "--host=before-restore");
    await restore(0, ["--at", /^\w{8}(?= +\d{4}-)/m.exec(undo)?.[0] ?? "none"]);
    context.check("an older log does not join a database that stays", await read(), restored);

    await write(volume, "broken", "");
    context.check(
      "a failed copy is reported",
      (await backUp(1)).includes("/volumes/data/index:"),
      true,
    );
    context.check(
      "the backup has the original",
      await restic("shop", "dump", "latest", "/volumes/data/index/all"),
      "newer",
    );
  },
};
