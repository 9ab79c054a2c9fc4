import { globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { BucketSettings } from "../../../../config/sections/bucket";
import { runSync } from "../../../../base/processes";
import { testedFile } from "../../../../migrations/backups/clearArchive";
import {
  type ArchiveFiles,
  baseFiles,
  baseIdOf,
  historyFile,
  segmentFile,
  without,
} from "../../../../tests/support/barmanArchive";
import { archiveVariables, keyScript } from "../archiveServer";
import { retentionScript } from "../retention";

const now = Date.now();
const ago = (days: number): string => new Date(now - days * 86_400_000).toISOString();
const bucket = (retentionDays: number) => ({ retentionDays, cron: "41 2 * * *" }) as BucketSettings;

/** Base backups of these ages in days, each with its segment. */
const aged = (ages: readonly number[], more: Parameters<typeof baseFiles>[2] = {}): ArchiveFiles =>
  Object.fromEntries(
    ages.flatMap((age) =>
      Object.entries({
        ...baseFiles(ago(age), 500 - age, more),
        ...segmentFile(500 - age, [], more.timeline),
      }),
    ),
  );

/**
 * Runs the script with the real rclone.
 *
 * @param clear the files of an earlier release
 * @returns its exit code and the deleted files
 */
function expire(
  files: ArchiveFiles,
  ofFiles?: BucketSettings,
  clear: ArchiveFiles = {},
  key = "key",
) {
  const HOME = mkdtempSync(path.join(tmpdir(), "retention-"));
  const FOLDER = path.join(HOME, "bucket");
  const cwd = path.join(FOLDER, "db");
  const write = (folder: string, all: ArchiveFiles): void => {
    mkdirSync(folder, { recursive: true });
    for (const [name, content] of Object.entries(all)) {
      mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
      writeFileSync(path.join(folder, name), content);
    }
  };
  const run = (script: string, ARCHIVE_KEY: string) =>
    runSync("sh", ["-c", keyScript + script, "sh", "db"], {
      env: {
        PATH: process.env["PATH"],
        HOME,
        FOLDER,
        DECRYPTED: "archive:",
        ARCHIVE_KEY,
        ...archiveVariables(FOLDER),
      },
    });
  try {
    write(cwd, clear);
    write(path.join(HOME, "new"), files);
    expect(run('rclone copy "$HOME/new" encrypted:db', "key").code).toBe(0);
    const { code } = run(retentionScript(bucket(30), ofFiles), key);
    const left = globSync("**", { cwd });
    const deleted = [
      ...Object.keys(clear).filter((name) => !left.includes(name)),
      ...Object.keys(files).filter((name) => !left.includes(`${name}.bin`)),
    ];
    return { code, deleted };
  } finally {
    rmSync(HOME, { recursive: true });
  }
}

const old = aged([50, 40, 31]);
const regular = { ...old, ...aged([15, 0]) };
const onNewTimeline = (reason: string, ...ages: readonly number[]): ArchiveFiles => ({
  ...historyFile(2, `1\t0/1\t${reason}`),
  ...aged(ages, { timeline: 2 }),
});

it.each<[string, ArchiveFiles, readonly number[]]>([
  ["regular backups", regular, [50, 40]],
  ["a failover", { ...old, ...onNewTimeline("no recovery target specified", 15, 0) }, [50, 40]],
  ["a restore", { ...old, ...onNewTimeline("after LSN 0/1\n", 15, 0) }, []],
  ["a restore without a new base backup", { ...regular, ...onNewTimeline("before 2026") }, []],
  ["a restore 30 days ago", { ...old, ...onNewTimeline("before 2026", 30, 15, 0) }, [50, 40, 31]],
  ["no new base backup", old, []],
  ["31 days without power", { ...old, ...aged([0]) }, []],
  ["400 days without power, 29 days ago", aged([440, 429, 29, 15, 0]), []],
  ["400 days without power, 30 days ago", aged([440, 430, 30, 15, 0]), [440, 430]],
  ["base backups of the future", aged([20, 10, -10, -30]), []],
  ["base backups whose WAL is missing", { ...old, ...without(aged([15, 0]), /^wals/) }, []],
  ["a base backup with a gap", { ...regular, ...aged([31], { length: 17 }) }, [50]],
  ["failed base backups", { ...old, ...aged([15, 0], { status: "FAILED" }) }, []],
  ["new data under the same name", { ...old, ...aged([30, 15, 0], { systemid: 2 }) }, []],
  [
    "Barman's mark to keep one",
    { ...regular, [`base/${baseIdOf(ago(40))}/annotations/keep`]: Buffer.from("full") },
    [50],
  ],
])("deletes only what has expired after %s", (_, files, ages) => {
  expect(expire(files)).toEqual({ code: 0, deleted: Object.keys(aged(ages)) });
});

it.each([
  [30, [50]],
  [45, []],
])(
  "keeps the base backup before the oldest files, with their retention of %d days",
  (days, ages) => {
    expect(expire(regular, bucket(days))).toEqual({ code: 0, deleted: Object.keys(aged(ages)) });
  },
);

it("fails and deletes nothing if a file of the catalogue has no text", () => {
  const files = { ...regular, [`base/${baseIdOf(ago(40))}/backup.info`]: Buffer.from("\n") };
  expect(expire(files)).toEqual({ code: 1, deleted: [] });
});

it("fails and deletes nothing with another key", () => {
  expect(expire(regular, undefined, {}, "another")).toEqual({ code: 1, deleted: [] });
});

const tested = { [testedFile]: Buffer.from("base\n") };

it.each<[string, ArchiveFiles, readonly number[], readonly number[]]>([
  ["all of them without a test", aged([60, 50]), [40, 31, 15, 0], [40]],
  ["none after a test and the retention", { ...aged([60, 50]), ...tested }, [31, 15, 0], [60, 50]],
  ["those within the retention after a test", { ...aged([50, 31, 15]), ...tested }, [0], [50]],
])("keeps of the unencrypted files %s", (_, clear, encrypted, ages) => {
  const deleted = Object.keys(aged(ages));
  expect(expire(aged(encrypted), undefined, clear)).toEqual({ code: 0, deleted });
});
