import { expiredSnapshots } from "../../../platform/backups/components/retention";
import { outputOf } from "../../../base/processes";
import { isOfUntaggedRun } from "../../../migrations/backups/untaggedSnapshots";

function snapshot(id: string, day: string, tags?: readonly string[]) {
  const time = `2026-${day}T03:13:00Z`;
  return { id, time, stored: time, hostname: "app", paths: ["/volumes"], tags };
}

it("expires an untagged snapshot only for an untagged successor", async () => {
  const input = JSON.stringify({
    old: [snapshot("of-0.3.0", "01-01")],
    own: [
      snapshot("last-of-0.4.0", "02-01"),
      snapshot("first", "03-01", ["run:1"]),
      snapshot("second", "04-01", ["run:2"]),
      snapshot("newest", "12-01", ["run:3"]),
    ],
  });
  const stdout = await outputOf("jq", ["-r", "--argjson", "days", "30", expiredSnapshots], {
    input,
  });
  expect(stdout.trim().split("\n").toSorted()).toEqual(["old of-0.3.0", "own first"]);
});

it.each([
  ["2026-11-21T03:13:00Z", true],
  ["2026-11-20T04:14:00Z", true],
  ["2026-11-20T04:13:00Z", false],
  ["2026-11-21T03:14:00Z", false],
])("the backup of a bucket at %s is of the run that ended at 03:13: %s", (time, expected) => {
  expect(isOfUntaggedRun(time, "2026-11-21T03:13:00Z")).toBe(expected);
});
