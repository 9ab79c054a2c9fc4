import { isOn } from "../../cli/appBackups/application";
import { selectSnapshot } from "../../cli/appBackups/snapshots";
import { checkContext, outcomes, runCheck } from "./doctor/checkContext";

const snapshot = (id: string, time: string, isBeforeRestore = false) => ({
  id,
  originalId: `f${id}`,
  time,
  isBeforeRestore,
  sizeMiB: 1,
  isIncomplete: false,
});
const snapshots = [
  snapshot("a1", "2026-12-01T03:13:00Z"),
  snapshot("a2", "2026-12-02T03:13:00Z"),
  snapshot("b3", "2026-12-02T09:00:00Z", true),
];

it.each([
  ["latest", "a2"],
  ["2026-12-01", "a1"],
  ["2026-12-02", "a2"],
  ["b", "b3"],
  ["fa1", "a1"],
])("selects for --at %s the snapshot %s", (at, id) => {
  expect(selectSnapshot(snapshots, at).id).toBe(id);
});

it.each(["a", "2026-12-03", "2026-12-0"])("rejects --at %s with the list of snapshots", (at) => {
  expect(() => selectSnapshot(snapshots, at)).toThrow(/--at: expected[^]*a1 +2026-12-01 03:13/);
});

it("replaces files only if REPLACE clearly means yes", () => {
  expect(["1", "yes", "0", "no", ""].filter((value) => isOn("REPLACE", value))).toEqual([
    "1",
    "yes",
  ]);
  expect(() => isOn("REPLACE", "never")).toThrow("REPLACE: expected 1 or 0, got 'never'");
});

it.each([
  ["gitea", ["problem appBackups"]],
  ["website", []],
] as const)("reports for %s without a bucket: %j", async (use, expected) => {
  const context = checkContext({
    origin: "http://127.0.0.1",
    settings: { apps: [{ name: use, use }] },
  });
  expect(outcomes(await runCheck(context, "app-backups"))).toEqual(expected);
});
