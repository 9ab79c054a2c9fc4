import { momentOf } from "../../cli/backups/data/selection";
import { maximumTime, parseTime, readTime } from "../../cli/base/time";

describe("the time of a restore", () => {
  it.each([
    ["2026-11-21T22:45:00Z", "22:45:00.000"],
    ["2026-11-21T22:45:10.25+02:00", "20:45:10.250"],
    ["2026-11-21T22:45:10.123456789Z", "22:45:10.123"],
    ["2026-11-21T14:30+01:00", "13:30:00.000"],
    ["2026-11-21T14:30Z", "14:30:00.000"],
    ["2026-11-21 14:30:05 UTC", "14:30:05.000"],
    ["2026-11-21 14:30:05.5+01", "13:30:05.500"],
    ["2026-11-21 14:30 -0330", "18:00:00.000"],
    ["2026-11-21t14:30z", "14:30:00.000"],
    ["2026-11-20T24:00Z", "00:00:00.000"],
  ])("%s means %s in UTC", (text, time) => {
    const expected = new Date(`2026-11-21T${time}Z`);
    expect([parseTime(text), momentOf(text)]).toEqual([expected, expected]);
  });

  it("is the end of a day in UTC", () => {
    expect(parseTime("2026-11-21")).toEqual(new Date("2026-11-21T23:59:59.999Z"));
  });

  it.each([undefined, "", "latest"])("is later than every backup for %j", (text) => {
    expect(parseTime(text)).toBe(maximumTime);
  });

  it.each([
    "yesterday",
    "1",
    "2026-13-01",
    "2026-02-30",
    "2026-02-30T10:00Z",
    "2026-11-21Z",
    "2026-11-21 22:45",
    "2026-11-21T25:00Z",
    "2026-11-21T14:30.5Z",
    "2026-11-21T14:30 CET",
  ])("is not %j", (text) => {
    expect(parseTime(text)).toEqual({
      problem: expect.stringContaining(`got "${text}". Fix: write it like 2026-11-21T`) as string,
    });
  });

  it.each([
    ["2026-11-21T14:30Z", 60_000],
    ["2026-11-21 14:30:00 UTC", 1_000],
    ["2026-11-21T14:30:00.0Z", 1],
  ])("%s includes the backups of %i ms", (text, milliseconds) => {
    expect(readTime(text)).toMatchObject({ milliseconds });
  });
});
