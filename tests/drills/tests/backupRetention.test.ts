import { execFileSync } from "node:child_process";
import { expiredSnapshots } from "../../../platform/backups/components/retention";

interface Made {
  /** Days ago. It is also the id. */
  readonly age: number;
  /** Days since its upload. Default: its age. */
  readonly stored?: number;
  readonly hostname?: string;
  readonly paths?: readonly string[];
  readonly time?: string;
  readonly tags?: readonly string[];
  readonly original?: string;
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

/** A snapshot with a tag for each disk. */
const of = (age: number, disks: string, ...more: readonly string[]): Made => ({
  age,
  tags: [`run:${age}`, ...disks.split("").map((disk) => `disk:${disk}`), ...more],
});

/** The record that the run of that age has failed. */
const failure = (age: number): Made => ({
  age: age - 0.5,
  time: "2000-01-01T00:00:00Z",
  hostname: "failed",
  paths: ["/stdin"],
  tags: [`run:${age}`, "failed"],
});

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
  ["the last backup, dated in the past", [60, { age: 900, stored: 59 }, of(0, "a")], ""],
  ["a copy of an old backup", [{ age: 90, stored: 1, original: "x" }, 40, 0], "own 90"],
  ["nightly backups of one disk", [of(32, "a"), of(31, "a"), of(29, "a"), of(0, "a")], "own 32"],
  [
    "a new disk",
    [of(91, "a"), of(90, "a"), of(41, "b"), of(40, "b"), of(0, "b")],
    "own 91, own 41",
  ],
  ["a removed path", [of(91, "ab"), of(90, "ab"), of(40, "a"), of(0, "a")], "own 91"],
  ["a volume that is empty again", [of(90, "a"), of(41, ""), of(40, ""), of(0, "")], "own 41"],
  ["backups of 0.4.0", [91, 90, of(40, "a"), of(0, "a")], "own 91"],
  ["failed copies", [of(90, "a"), of(40, "a", "failed"), of(0, "a")], ""],
  ["a repaired backup", [of(90, "a"), of(40, "a", "repaired"), of(0, "a")], ""],
  ["unreadable files", [of(90, "a"), of(40, "a"), failure(40), of(0, "a")], ""],
  ["a success after them", [of(50, "a"), failure(50), of(40, "a"), of(0, "a")], "own 50"],
  ["the record of an expired run", [failure(50), of(40, "a"), of(0, "a")], "own 49.5"],
  [
    "the undo of a lost disk",
    [{ ...of(90, "a"), ...undo }, { ...of(50, "b"), ...undo }, of(40, "b"), of(0, "b")],
    "own 50",
  ],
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
