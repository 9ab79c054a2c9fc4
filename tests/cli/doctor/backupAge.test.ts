import { maximumAgeHours } from "../../../cli/backups/age";

const now = new Date("2026-11-21T12:00:00Z");

describe("the maximum age of the newest backup", () => {
  it.each([
    ["23 */6 * * *", 13],
    ["37 * * * *", 3],
    ["37 */5 * * *", 11],
    ["47 2 * * *", 49],
    ["47  2 * *  *", 49],
    ["0 3 * * 1", 2 * 7 * 24 + 1],
    // The interval over the weekend is the longest.
    ["0 3 * * 1-5", 2 * 3 * 24 + 1],
  ])("for the schedule '%s' is %d hours", (cron, hours) => {
    expect(maximumAgeHours(cron, now)).toBe(hours);
  });

  it.each(["61 * * * *", "0 3 31 2 *", "daily"])(
    "is undefined for the schedule '%s', which never runs",
    (cron) => {
      expect(maximumAgeHours(cron, now)).toBeUndefined();
    },
  );
});
