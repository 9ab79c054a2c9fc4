import { cronSchedule } from "../../../config/sections/values/formats";

describe("cronSchedule", () => {
  test.each([
    ["17 3 * * *", "17 3 * * *"],
    ["17  3 * * *", "17 3 * * *"],
    [" 0 0 1,15 * ? ", "0 0 1,15 * ?"],
    ["*/15 8-18/2 * jan-jun mon-FRI", "*/15 8-18/2 * jan-jun mon-FRI"],
    ["5/20 * 29 2 *", "5/20 * 29 2 *"],
    ["0 0 31 2 1", "0 0 31 2 1"],
    ["*/60 */24 * * *", "*/60 */24 * * *"],
  ])("accepts '%s' as '%s'", (line, expected) => {
    expect(cronSchedule.parse(line)).toBe(expected);
  });

  test.each([
    ["@daily", "five cron fields such as '17 3 * * *'"],
    ["0 17 3 * * *", "five cron fields such as '17 3 * * *'"],
    ["61 * * * *", "a cron line with a valid minute (0 to 59)"],
    ["*/0 * * * *", "a cron line with a valid minute (0 to 59)"],
    ["*/70 * * * *", "a cron line with a valid minute (0 to 59)"],
    ["30-10 * * * *", "a cron line with a valid minute (0 to 59)"],
    ["1, * * * *", "a cron line with a valid minute (0 to 59)"],
    ["0 24 * * *", "a cron line with a valid hour (0 to 23)"],
    ["0 0 0 * *", "a cron line with a valid day of month (1 to 31)"],
    ["0 0 * 13 *", "a cron line with a valid month (1 to 12)"],
    ["0 0 * * 7", "a cron line with a valid day of week (0 to 6)"],
    ["0 0 31 2,4 *", "a cron line with a day of month that exists"],
    ["0 0 30 feb *", "a cron line with a day of month that exists"],
  ])("rejects '%s'", (line, expected) => {
    expect(cronSchedule.safeParse(line).error?.issues[0]?.message).toBe(expected);
  });
});
