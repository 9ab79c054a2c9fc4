import type { Descent } from "../../../cli/backups/state/descent";
import { furthestAhead } from "../../../cli/backups/state/newest";
import { nextGeneration } from "../../../cli/backups/state/nextGeneration";
import type { StoredBackup } from "../../../cli/backups/state/remote";
import { expiredBackups } from "../../../cli/backups/state/retention";
import { withDestruction } from "../../../cli/stack/state/destruction";
import { BackupError } from "../../../cli/stack/bucket/backupError";
import { parseState } from "../../../base/pulumi/state";
import { fakePulumi } from "../../support/fakePulumi";
import fc from "../../support/properties";
import { deployed, newState } from "./states";

const day = 86_400_000;
const now = new Date("2026-11-21T12:00:00Z");
const daysAgo = (days: number): Date => new Date(now.getTime() - days * day);
const descent = (generation: number, parent = generation - 1): Descent => ({
  generation,
  parent,
  written: 0,
  digest: "",
});

/** Backups of these ages, each of which descends from the one before. */
const line = (ages: readonly number[], first = 1) =>
  ages.map((age, index) => ({ time: daysAgo(age), descent: descent(first + index) }));
const unrecorded = (ages: readonly number[]) => ages.map((age) => ({ time: daysAgo(age) }));

it.each([
  ["those whose successor is old enough", line([90, 60, 40, 20, 1, 0]), 1, [90, 60]],
  ["none of the newest up to count", line([90, 60, 40, 20, 1, 0]), 5, [90]],
  ["none after a quiet month", line([60, 50, 40, 0]), 1, []],
  ["not the last one before a quiet month", line([60, 50, 40, 1, 0]), 1, [60, 50]],
  ["none for one backup from a clock that runs ahead", line([403, 402, 401, 400, 0]), 1, []],
  ["none for a successor from a clock that is behind", line([90, 9_000, 1, 0]), 1, []],
  [
    "not the last one of another line",
    [...line([99, 90]), ...line([80, 70, 1, 0], 7)],
    1,
    [99, 80],
  ],
  ["not the last one of 0.4.0", [...unrecorded([99, 90]), ...line([80, 1, 0])], 1, [99]],
])("of 30 days expires %s", (_, backups, count, ages) => {
  const expired = expiredBackups<Pick<StoredBackup, "time">>(backups, { count, days: 30 }, now);
  expect(expired.map(({ time }) => time).toReversed()).toEqual(ages.map(daysAgo));
});

/** A backup, with the deployments since the creation of its cluster. */
type Known = StoredBackup & { readonly history: readonly number[] };

const startsWith = (whole: readonly number[], start: readonly number[]): boolean =>
  start.every((one, index) => whole[index] === one);

const events = fc.array(
  fc.record({
    machine: fc.nat(1),
    action: fc.constantFrom("none", "deploy", "deploy", "deploy", "destroy", "restore", "restore"),
    pick: fc.nat(50),
    backup: fc.constantFrom("whole", "whole", "whole", "supersede", "killed", "none"),
    days: fc.constantFrom(0.01, 1, 10, 40),
    clockError: fc.constantFrom(0, 0, 0, 0, 0, -400, 400),
  }),
  { minLength: 20, maxLength: 50 },
);

it("deletes only what has a true successor, in random histories of two machines", async () => {
  const keep = { count: 2, days: 30 };
  let deletions = 0;
  const holds = fc.property(events, async (all) => {
    const first = { text: newState(now), history: [-1] as readonly number[] };
    const machines = [{ ...first }, { ...first }];
    const uploads = new Map<Known, string>();
    let stored: readonly Known[] = [];
    let realTime = now.getTime();
    for (const [id, { machine, action, pick, backup, days, clockError }] of all.entries()) {
      const own = machines[machine] ?? first;
      const time = new Date((realTime += days * day + 7) + clockError * day);
      const source = stored[pick % stored.length];
      if (action === "deploy") {
        [own.text, own.history] = [deployed(own.text, time, id), [...own.history, id]];
      } else if (action === "destroy") {
        const destroyed = JSON.stringify(withDestruction(parseState(own.text)));
        [own.text, own.history] = [deployed(destroyed, time, id), [id]];
      } else if (action === "restore" && source) {
        [own.text, own.history] = [uploads.get(source) ?? "", source.history];
      }
      if (backup === "none") continue;

      const pulumi = fakePulumi((_, { input }) => ((own.text = String(input)), {}));
      const name = { project: "hybrid", stack: "prod", time };
      const archive = { ...name, pulumiVersion: "", state: own.text, files: {} };
      const newest = furthestAhead(stored);
      const stocks = [{ backups: stored, newest: newest && { ...newest, root: "" } }];
      const comparison = { stocks, isComplete: true, supersedes: backup === "supersede" };
      const next = await nextGeneration(pulumi, archive, comparison, () => undefined).catch(
        (error: unknown) => {
          expect(error).toBeInstanceOf(BackupError);
        },
      );
      if (!next || backup === "killed") continue;
      const facts = { checksum: "", path: "", sizeBytes: 1, isVerified: true };
      const uploaded = { ...name, ...facts, descent: next.descent, history: own.history };
      uploads.set(uploaded, next.state);
      stored = [...stored, uploaded];

      const expired = expiredBackups(stored, keep, time);
      const kept = stored.filter((one) => !expired.includes(one));
      const oldest = time.getTime() - keep.days * day;
      for (const one of expired) {
        const successors = stored.filter(
          (later) => later !== one && startsWith(later.history, one.history),
        );
        expect(successors.some((later) => later.time.getTime() <= oldest)).toBe(true);
        expect(successors.some((later) => kept.includes(later))).toBe(true);
        expect(one.time.getTime()).toBeLessThan(oldest);
      }
      expect(kept).toContain(uploaded);
      expect(kept.length).toBeGreaterThanOrEqual(Math.min(keep.count, stored.length));
      deletions += expired.length;
      stored = kept;
    }
  });
  await fc.assert(holds);
  expect(deletions).toBeGreaterThan(100);
});
