import { globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { BucketSettings } from "../../../config/sections/bucket";
import { runSync } from "../../../config/base/processes";
import {
  type ArchiveFiles,
  baseFiles,
  baseIdOf,
  historyFile,
  segmentFile,
  without,
} from "../../../tests/support/barmanArchive";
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

/** Runs the script with the real rclone. @returns its exit code and the deleted files */
function expire(files: ArchiveFiles, ofFiles?: BucketSettings) {
  const HOME = mkdtempSync(path.join(tmpdir(), "retention-"));
  const cwd = path.join(HOME, "db");
  try {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(path.dirname(path.join(cwd, name)), { recursive: true });
      writeFileSync(path.join(cwd, name), content);
    }
    const env = { PATH: process.env["PATH"], HOME, FOLDER: HOME };
    const { code } = runSync("sh", ["-c", retentionScript(bucket(30), ofFiles), "sh", "db"], {
      env,
    });
    const left = globSync("**", { cwd });
    return { code, deleted: Object.keys(files).filter((name) => !left.includes(name)) };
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
