import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { readAccounts, startTransfers } from "../../../support/sqliteAccounts";
import { claimDirectory, giveTo } from "../../grounds/daemons/container";
import type { Drill } from "../../harness/drill";
import { restic } from "../../grounds/daemons/volumes/bucket";
import { commands, write } from "./owner";
import type { VolumeStage } from "./stage";

export const consistency: Drill<VolumeStage> = {
  name: "consistency",
  description: "SQLite that is written during the backup, and a script's copy, return consistent",
  run: async (context) => {
    const { backUp, restore } = commands(context, "shop");
    const volume = claimDirectory("shop", "data");
    const directory = `${volume}/my [1] $HOME`;
    const file = `${directory}/shop.db`;
    const read = () => readAccounts(file);
    mkdirSync(directory, { recursive: true });
    await write(`${volume}/index`, "part", "live");
    await write(directory, "notes.db", "no database");
    const stop = await startTransfers(file, "WAL");
    await giveTo(1000, directory);
    const atStart = (await read()).transfers;
    await backUp().finally(stop);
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
    rmSync(`${volume}/broken`);
    context.check(
      "the backup has the original",
      await restic("shop", "dump", "latest", "/volumes/data/index/all"),
      "newer",
    );
  },
};
