import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { sqliteValues } from "../../../platform/backups/components/sqliteCopies";
import { scriptFile } from "../../../base/kubernetes/scriptFile";
import { outputOf } from "../../../base/processes";
import { root } from "../../../base/root";
import { skipPatterns } from "../../../platform/backups/model/skipPatterns";
import { readAccounts, startTransfers } from "../../support/sqliteAccounts";

/* The drills `volumes` and `volumes-long` add restic, read-only mounts and the restore. */

const scratch = mkdtempSync(path.join(tmpdir(), "sqlite-"));
afterAll(() => {
  rmSync(scratch, { recursive: true });
});

const small = { accounts: 10, pauseSeconds: 3_600 };
const consistent = ["ok", "0"];
const hour = 3_600;

function setAge(file: string, seconds: number): void {
  const time = Math.round(Date.now() / 1_000 - seconds);
  utimesSync(file, time, time);
}

function pod() {
  const base = mkdtempSync(path.join(scratch, "case-"));
  const [volume, copies] = [`${base}/data`, `${base}/copies`];
  for (const directory of [volume, copies]) mkdirSync(directory);
  const lines = (name: string): readonly string[] =>
    existsSync(`${copies}/${name}`)
      ? readFileSync(`${copies}/${name}`, "utf8").split("\n").slice(0, -1)
      : [];
  /** @returns the copies by their paths in the volume, and the failures */
  const copy = async (values: Readonly<Record<string, number>> = {}, variables = {}) => {
    const program = scriptFile(`${root}/platform/backups/components`, "sqliteCopies.py", {
      ...sqliteValues,
      COPIES: copies,
      STAMP: `${base}/stamp`,
      ...values,
    });
    const env = { ...process.env, ...variables };
    await outputOf("python3", ["-I", "-c", program, volume], { env });
    const copied = lines("index").map((line) => {
      const [id = "", name = ""] = line.split(` ${volume}/`);
      return [name, `${copies}/${id}/${path.basename(name)}`] as const;
    });
    const failed = lines("failed").map((line) => line.replace(`${volume}/`, ""));
    return { copied: Object.fromEntries(copied), failed };
  };
  /** A database that no program has open. */
  const add = (name: string, ageSeconds = 0): string => {
    const file = `${volume}/${name}`;
    mkdirSync(path.dirname(file), { recursive: true });
    copyFileSync(`${scratch}/closed`, file);
    setAge(file, ageSeconds);
    return file;
  };
  return { volume, copies, copy, add };
}

beforeAll(async () => {
  await (
    await startTransfers(`${scratch}/closed`, "WAL", small)
  )();
  await readAccounts(`${scratch}/closed`);
});

it.each(["WAL", "DELETE", "TRUNCATE", "PERSIST", "MEMORY"])(
  "copies a database under a writer with the journal mode %s",
  async (mode) => {
    const { volume, copy } = pod();
    const stop = await startTransfers(`${volume}/store`, mode, { accounts: 5_000 });
    const before = await readAccounts(`${volume}/store`);
    const { copied, failed } = await copy().finally(stop);
    const { store = "" } = copied;
    expect(failed).toEqual([]);
    expect(readdirSync(path.dirname(store))).toEqual(["store"]);
    const { state, transfers } = await readAccounts(store);
    expect(state).toEqual(consistent);
    expect(transfers).toBeGreaterThanOrEqual(before.transfers);
  },
);

describe("a database with an exclusive lock", () => {
  const pragmas = "PRAGMA locking_mode = EXCLUSIVE;";

  it("is copied in a pause of its writer, with the rows of its WAL", async () => {
    const { volume, copy } = pod();
    const stop = await startTransfers(`${volume}/store`, "WAL", { ...small, pragmas });
    const { copied } = await copy().finally(stop);
    expect(await readAccounts(copied["store"] ?? "")).toEqual({ state: consistent, transfers: 1 });
  });

  it("fails, and leaves no copy, if its writer never pauses", async () => {
    const { volume, copies, copy } = pod();
    const stop = await startTransfers(`${volume}/store`, "DELETE", { pragmas, pauseSeconds: 0 });
    expect(await copy({ RETRY_SECONDS: 0 }).finally(stop)).toEqual({
      copied: {},
      failed: ["store: its program writes all the time, and admits no reader"],
    });
    expect(readdirSync(copies)).toEqual(["failed"]);
  });
});

it("rolls back the transaction of a crashed writer in the copy alone", async () => {
  const { copy, add } = pod();
  const file = add("store");
  const crash = `import os, sqlite3, sys
sqlite3.connect(sys.argv[1], isolation_level=None).executescript("""PRAGMA journal_mode = DELETE; PRAGMA cache_size = 1;
  BEGIN; UPDATE accounts SET money = 1, padding = zeroblob(99999)""")
os._exit(0)`;
  await outputOf("python3", ["-c", crash, file]);
  const { store = "" } = (await copy()).copied;
  expect(statSync(store).size).toBeLessThan(statSync(file).size);
  expect((await readAccounts(store)).state).toEqual(consistent);
  expect(existsSync(`${file}-journal`)).toBe(true);
});

it("finds a database by its header, and keeps its bytes, time and mode", async () => {
  const { volume, copy, add } = pod();
  const names = [".hidden/a", `b c/"$(x)' ?*[1]%20#.txt `, "ü/-rf", "truncated"];
  for (const name of names) chmodSync(add(name, 60), 0o640);
  writeFileSync(`${volume}/truncated`, "SQLite format 3\0");
  writeFileSync(`${volume}/text.db`, "SQLite format 3 is a header");
  symlinkSync(".hidden", `${volume}/linked`);
  symlinkSync(".hidden/a", `${volume}/linked.db`);
  await outputOf("mkfifo", [`${volume}/pipe`]);
  writeFileSync(`${volume}/pipe-wal`, "text");
  const { copied, failed } = await copy();
  expect([Object.keys(copied).sort(), failed]).toEqual([names.toSorted(), []]);
  const facts = (file: string) => [readFileSync(file), statSync(file).mtime, statSync(file).mode];
  for (const [name, file] of Object.entries(copied))
    expect(facts(file)).toEqual(facts(`${volume}/${name}`));
});

it("leaves a database at rest, unless its WAL has new rows", async () => {
  const { volume, copy, add } = pod();
  writeFileSync(`${add("archive", 9 * 24 * hour)}-wal`, "");
  await (
    await startTransfers(`${volume}/store`, "WAL", small)
  )();
  setAge(`${volume}/store`, 9 * 24 * hour);
  const { copied, failed } = await copy();
  expect([Object.keys(copied), failed]).toEqual([["store"], []]);
});

it("skips what another step has copied", async () => {
  const { volume, copies, copy, add } = pod();
  for (const name of ["index/a", "b", "c"]) add(name);
  writeFileSync(`${copies}/index`, `copy-0 ${volume}/index\ncopy-1 ${volume}/b\n`);
  await copy();
  expect(readdirSync(copies, { recursive: true }).sort()).toEqual([
    "index",
    "sqlite-0",
    "sqlite-0/c",
  ]);
});

it("skips what the backup of a share leaves out", async () => {
  const { copy, add } = pod();
  const odd = "kept/a [1]\\$b";
  for (const name of ["top", "media/a", "kept/a", `${odd}/a`, `${odd} too/a`]) add(name);
  const { copied } = await copy({}, { SKIPS: skipPatterns([".", odd], ["kept"]) });
  expect(Object.keys(copied).sort()).toEqual(["kept/a", `${odd} too/a`]);
});

it("fails only for a recent database if the room ends, and gives the room to the latest", async () => {
  const { copy, add } = pod();
  const size = statSync(add("first", 1)).size;
  add("second", 60);
  add("quiet", 2 * hour);
  const { copied, failed } = await copy({}, { ROOM_BYTES: String(size * 1.5) });
  expect(Object.keys(copied)).toEqual(["first"]);
  expect(failed).toEqual([expect.stringMatching(/^second: no room for its copy/)]);
});

it("bounds the number of copies, and the time of the search", async () => {
  const [many, slow] = [pod(), pod()];
  for (const age of [1, 2, 3, 2 * hour]) many.add(`db-${age}`, age);
  const { copied, failed } = await many.copy({ MAX_COPIES: 2, MAX_QUIET_COPIES: 1 });
  expect(Object.keys(copied)).toEqual(["db-1", "db-2"]);
  expect(failed).toEqual(["db-3: a backup copies at most 2 databases"]);
  slow.add("store");
  expect((await slow.copy({ SEARCH_SECONDS: -1 })).copied).toEqual({});
});

it("copies no database whose copy would hide another file, or could not be restored", async () => {
  const { volume, copy, add } = pod();
  writeFileSync(`${add("travel")}-journal`, "Dear diary");
  mkdirSync(`${add("work")}-journal`);
  add("two\nlines");
  chmodSync(path.dirname(add("sealed/store")), 0o555);
  const { copied, failed } = await copy();
  chmodSync(`${volume}/sealed`, 0o755);
  expect(copied).toEqual({});
  expect(failed.toSorted()).toEqual([
    "lines: its path has a line break",
    "sealed/store: a restore could not write to its directory",
    "travel: its file -journal is no journal of SQLite",
    "two",
    "work: its file -journal is no regular file",
  ]);
});
