import { parseTime } from "../../../cli/base/time";

describe("AT", () => {
  it.each([
    { text: "2026-11-21", time: "2026-11-21T23:59:59.999Z" },
    { text: "2026-11-21T22:45:00Z", time: "2026-11-21T22:45:00.000Z" },
    { text: "2026-11-21T22:45:00+02:00", time: "2026-11-21T20:45:00.000Z" },
  ])("$text means $time", ({ text, time }) => {
    expect(parseTime(text)).toEqual(new Date(time));
  });

  it.each(["yesterday", "2026-13-01", "2026-11-21 22:45", "1"])("rejects %j", (text) => {
    expect(parseTime(text)).toEqual({
      problem: expect.stringContaining(`got "${text}". Fix: --at 2026-11-21`) as string,
    });
  });

  it("means the newest backup if it is empty", () => {
    expect(parseTime("")).toEqual(new Date(8.64e15));
  });
});
