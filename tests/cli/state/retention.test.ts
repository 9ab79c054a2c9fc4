import { expiredBackups } from "../../../cli/backups/state/retention";
import fc from "../../support/properties";

const now = new Date("2026-11-21T12:00:00Z");
const daysAgo = (days: number) => ({ time: new Date(now.getTime() - days * 86_400_000) });
const agesOf = (backups: readonly { time: Date }[]): number[] =>
  backups.map(({ time }) => (now.getTime() - time.getTime()) / 86_400_000).sort((a, b) => a - b);

describe("retention", () => {
  it.each([
    { keeps: "the newest backup, even if it is old", count: 1, days: 0, deleted: [2, 3, 400] },
    { keeps: "the newest backup, even if count is 0", count: 0, days: 0, deleted: [2, 3, 400] },
    { keeps: "the newest backups up to count", count: 3, days: 0, deleted: [400] },
    { keeps: "all backups up to the age limit", count: 1, days: 2, deleted: [3, 400] },
    { keeps: "backups that one of both rules keeps", count: 3, days: 2, deleted: [400] },
    { keeps: "all backups if there are fewer than count", count: 9, days: 0, deleted: [] },
  ])("keeps $keeps", ({ count, days, deleted }) => {
    const backups = [400, 1, 3, 2].map(daysAgo);
    expect(agesOf(expiredBackups(backups, { count, days }, now))).toEqual(deleted);
  });

  it("never deletes the newest backup or one within the age limit, even if clocks differ", () => {
    const ages = fc.array(fc.integer({ min: -1_000, max: 1_000 }), { minLength: 1 });
    const rules = fc.record({ count: fc.nat(5), days: fc.nat(500) });
    fc.assert(
      fc.property(ages, rules, (days, retention) => {
        const backups = days.map(daysAgo);
        const deleted = expiredBackups(backups, retention, now);
        const newest = Math.max(...backups.map(({ time }) => time.getTime()));
        expect(backups.length - deleted.length).toBeGreaterThanOrEqual(
          Math.min(backups.length, Math.max(1, retention.count)),
        );
        expect(agesOf(deleted).every((age) => age > retention.days)).toBe(true);
        const kept = backups.filter((backup) => !deleted.includes(backup));
        expect(Math.max(...kept.map(({ time }) => time.getTime()))).toBe(newest);
      }),
    );
  });
});
