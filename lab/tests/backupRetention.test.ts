import { execFileSync } from "node:child_process";
import { expiredSnapshots } from "../../components/backup/retention";

interface Made {
  /** Days ago. It is also the id. */
  readonly age: number;
  /** Days since its upload. Default: its age. */
  readonly stored?: number;
  readonly hostname?: string;
  readonly paths?: readonly string[];
  readonly time?: string;
}

const daysAgo = (days: number): string =>
  new Date(Date.UTC(2030, 0, 1) - days * 86_400_000).toISOString();

const snapshots = (all: readonly (Made | number)[]) =>
  all
    .map((one): Made => (typeof one === "number" ? { age: one } : one))
    .map(({ age, stored = age, ...more }) => ({
      id: String(age),
      time: daysAgo(age),
      hostname: "app",
      paths: ["/volumes"],
      ...more,
      stored: daysAgo(stored),
    }));

function expired(own: readonly (Made | number)[], old: readonly number[] = []): string {
  const input = JSON.stringify({ own: snapshots(own), old: snapshots(old) });
  const args = ["-r", "--argjson", "days", "30", expiredSnapshots];
  return execFileSync("jq", args, { input, encoding: "utf8" }).trim().replaceAll("\n", ", ");
}

const undo = { hostname: "before-restore" };

it.each<[string, readonly (Made | number)[], string]>([
  ["an empty repository", [], ""],
  ["nightly backups", [32, 31, 30, 29, 0], "own 32, own 31"],
  ["a removed application", [132, 131, 110, 100], "own 132"],
  ["an application that returns with an empty volume", [101, 100, 1, 0], "own 101"],
  ["a time in the future", [29, 0, { age: -400, stored: 0 }], ""],
  [
    "a time that was in the future",
    [110, 100, { age: 40, stored: 100 }, { age: 1, stored: 100 }],
    "",
  ],
  ["such a time, once it is old", [{ age: -400, stored: 40 }, 35, 0], "own -400"],
  ["a time that is no date", [{ age: 1, time: "tomorrow" }, 40, 35], ""],
  ["a time with an offset", [40, { age: 31, time: "2029-12-01T09:00:00.5+09:00" }, 0], "own 40"],
  ["a new snapshot with an old time", [60, { age: 31, stored: 0 }, 0], ""],
  [
    "a claim that was removed",
    [{ age: 91, paths: ["/a"] }, { age: 90, paths: ["/a"] }, 31, 0],
    "own 91",
  ],
  ["another host", [90, { age: 40, hostname: "x" }, { age: 0, hostname: "x" }], ""],
  ["the undo of a restore", [{ age: 40, ...undo }, 35, { age: 32, ...undo }, 0], "own 40"],
  ["only undos after the last backup", [90, { age: 40, ...undo }, { age: 0, ...undo }], ""],
])("retention of 30 days with %s", (_, own, expected) => {
  expect(expired(own)).toBe(expected);
});

it.each([
  [[], ""],
  [[0], "old 60"],
  [[30, 0], "old 60, old 50"],
])("a repository of 0.3.0 beside new backups of %j days loses '%s'", (own, expected) => {
  expect(expired(own, [60, 50])).toBe(expected);
});
