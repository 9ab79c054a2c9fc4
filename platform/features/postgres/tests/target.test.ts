import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../../../base/root";
import {
  type ArchiveFiles,
  baseFiles,
  baseIdOf,
  historyFile,
  lsnAt,
  segmentFile,
  without,
} from "../../../../tests/support/barmanArchive";
import { ran } from "../../../../tests/support/runHybrid";
import { Archive } from "../archive";
import { planTarget } from "../target";

const at = (hour: number): string => new Date(Date.UTC(2_026, 10, 21, 0, hour * 60)).toISOString();

async function plan(files: ArchiveFiles, until?: string, baseUntil?: string) {
  const listed = Object.keys(files).map((name) => ({ path: name, time: new Date(), sizeBytes: 1 }));
  const folder = {
    files: () => Promise.resolve(listed),
    call: async (_: string, name: string) => ({
      ...(await ran({})),
      bytes: files[name.replace("db/", "")] ?? Buffer.of(),
    }),
  };
  return planTarget(await Archive.open(folder, folder, "db"), { until, baseUntil });
}

const files: ArchiveFiles = {
  ...baseFiles(at(1), 1),
  ...segmentFile(1),
  ...segmentFile(2, [at(2)]),
  ...baseFiles(at(3), 3),
  ...segmentFile(3, [at(4)]),
  ...segmentFile(4, [at(5), at(6)]),
  ...segmentFile(5, [at(7), at(8)]),
};
const [first, second] = [baseIdOf(at(1)), baseIdOf(at(3))];
const end = { backupID: second, targetTLI: "1", targetLSN: lsnAt(5, 2) };

it("finds the last record and commit that pg_waldump prints for the archive of 0.3.0", async () => {
  const cwd = path.join(root, "tests/compatibility/f328bef9/bucket/postgres/postgres-pg18");
  const recorded = globSync("*/*/*", { cwd }).map(
    (name) => [name, readFileSync(path.join(cwd, name))] as const,
  );
  expect(await plan(Object.fromEntries(recorded))).toMatchObject({
    time: "2026-12-28T10:56:04.692Z",
    target: { backupID: "20261228T105113", targetTLI: "1", targetLSN: "0/C009570" },
  });
});

it.each([undefined, at(8), at(9)])(
  "ends at the last record if no commit follows %s",
  async (until) => {
    expect(await plan(files, until)).toEqual({ id: end.targetLSN, time: at(8), target: end });
  },
);

it.each([
  [2.5, first],
  [7.5, second],
])("reaches the hour %d from the base backup before it", async (hour, backupID) => {
  expect((await plan(files, at(hour)))?.target).toEqual({
    backupID,
    targetTLI: "1",
    targetTime: at(hour),
  });
});

it("offers the first base backup for an earlier moment", async () => {
  expect((await plan(files, at(0)))?.time).toBe("2026-11-21T01:00:01.000Z");
});

it("prefers an earlier base backup only if it reaches the same end", async () => {
  expect((await plan(files, undefined, at(2)))?.target).toEqual({ ...end, backupID: first });
  expect((await plan(without(files, /2\.gz/), undefined, at(2)))?.target).toEqual(end);
});

it.each([{ systemid: 2 }, { status: "FAILED" }])("ignores a base backup with %j", async (more) => {
  expect((await plan({ ...files, ...baseFiles(at(9), 4, more) }))?.target).toEqual(end);
});

describe("a missing segment", () => {
  const cut = without(files, /4\.gz/);

  it.each([undefined, at(7)])(
    "ends the recovery to %s at the last commit before it",
    async (until) => {
      expect(await plan(cut, until)).toMatchObject({
        time: at(4),
        gap: "db lacks the WAL after 000000010000000000000003.gz",
      });
    },
  );

  it("is no gap for the time that the question names", async () => {
    expect(await plan(cut, at(4))).not.toHaveProperty("gap");
  });

  it.each([1, 2])(
    "is a gap at the end if a later base backup of the timeline %d needs it",
    async (timeline) => {
      expect(await plan({ ...files, ...baseFiles(at(9), 7, { timeline }) })).toHaveProperty("gap");
    },
  );

  it("of each base backup is an error, not an empty archive", async () => {
    await expect(plan(without(files, /[13]\.gz/))).rejects.toThrow("lacks the WAL of each");
  });
});

it.each([
  ["", "has not served it"],
  ["other bytes", "is damaged"],
])("fails for a listed file with the content '%s'", async (content, message) => {
  for (const name of [...Object.keys(segmentFile(5)), `base/${second}/backup.info`])
    await expect(plan({ ...files, [name]: Buffer.from(content) })).rejects.toThrow(message);
});

describe("after a recovery to 05:30 at 10:00", () => {
  const history = historyFile(2, `1\t${lsnAt(4, 1)}\tbefore 2026-11-21 06:00:00+00`);
  const forked = {
    ...files,
    ...baseFiles(at(6.5), 5),
    ...history,
    ...segmentFile(4, [at(5), at(10)], 2),
  };

  it.each([
    [undefined, { targetTLI: "2", backupID: second, targetLSN: lsnAt(4, 2) }],
    [at(5.5), { targetTLI: "2", targetTime: at(5.5) }],
    [at(7), { targetTLI: "1", targetTime: at(7) }],
    [at(9), { targetTLI: "1", targetLSN: end.targetLSN }],
    [at(11), { targetTLI: "2" }],
  ])("restores %s as the database was then", async (until, target) => {
    expect((await plan(forked, until))?.target).toMatchObject(target);
  });

  it("hides no row behind a timeline without WAL", async () => {
    expect((await plan({ ...files, ...history }))?.target).toEqual(end);
  });
});

it("names no timeline whose history precedes the bucket", async () => {
  const late = { ...baseFiles(at(1), 9, { timeline: 3 }), ...segmentFile(9, [], 3) };
  expect((await plan(late))?.target).toEqual({ backupID: first, targetLSN: lsnAt(9, 0) });
});
