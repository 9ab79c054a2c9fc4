import { spreadCron } from "../../../platform/backups/model/schedule";
import { backupSchedules, backupSchema } from "../../../config/sections/backup";
import { maintenanceCron } from "../../../platform/backups/model/server";
import { bytesPerSecond } from "../../../config/sections/values/uploadLimit";

const minuteOf = (cron: string): number => {
  const [minute = 0, hour = 0] = cron.split(" ").map(Number);
  return hour * 60 + minute;
};

describe("the schedule of a backup", () => {
  const { volumes } = backupSchedules;

  it("is a minute of the night, at least four hours before the maintenance", () => {
    const starts = Array.from({ length: 2_000 }, (_, at) =>
      minuteOf(spreadCron(volumes, `a${at}`)),
    );
    expect(new Set(starts).size).toBe(180);
    expect(Math.min(...starts)).toBe(14);
    expect(minuteOf(maintenanceCron(volumes)) - Math.max(...starts)).toBe(240);
  });

  it("is the same in each release", () => {
    expect(["wiki", "immich"].map((name) => spreadCron(volumes, name))).toEqual([
      "37 0 * * *",
      "44 2 * * *",
    ]);
  });

  it("is exactly the one that the owner wrote", () => {
    expect(spreadCron("30 9 * * 1", "wiki")).toBe("30 9 * * 1");
  });
});

describe("uploadLimit", () => {
  const problemOf = (rate: unknown) =>
    backupSchema.shape.uploadLimit.safeParse(rate).error?.issues[0]?.message;

  it.each([
    "20 Mbit/s",
    "20Mbps",
    "20 mbps",
    "20 MBit",
    " 20 Mb/s",
    "20 MBPS",
    "20000 kbit/s",
    "0.02 Gbit/s",
    "2.5 MB/s",
    "2,5 MB/s",
    "2.5MBps",
    "2.5 MByte/s",
    "2500 KB/s",
  ])("reads '%s'", (rate) => {
    expect([problemOf(rate), bytesPerSecond(rate)]).toEqual([undefined, 2_500_000]);
  });

  it("reads binary units", () => {
    expect(bytesPerSecond("2 MiB/s")).toBe(2 ** 21);
  });

  it.each([
    20,
    "20",
    "20M",
    "20 mb/s",
    "2,000 Mbit/s",
    "0 Mbit/s",
    "500 kbit/s",
    "-5 Mbps",
    "1 MB/h",
    "",
  ])("refuses %j, and names a valid value", (rate) => {
    expect(problemOf(rate)).toContain("such as '20 Mbit/s'");
  });
});
