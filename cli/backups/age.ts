// @lazyImports
import { CronExpressionParser } from "cron-parser";

const hourMilliseconds = 3_600_000;
/** Covers the longest interval of schedules by day of the week or of the month. */
const runCount = 64;

/**
 * Maximum age of the newest backup: twice the longest interval of the schedule, plus one hour for the job
 * itself. One failed job is tolerated, two are not.
 *
 * @param cron five fields, in UTC
 * @returns undefined if the schedule is invalid or never runs, such as on 31 February
 */
export function maximumAgeHours(cron: string, now: Date): number | undefined {
  try {
    const schedule = CronExpressionParser.parse(cron, { currentDate: now, tz: "UTC" });
    const runs = schedule.take(runCount).map((run) => run.getTime());
    const intervals = runs.slice(1).map((run, index) => run - (runs[index] ?? run));
    return (2 * Math.max(...intervals)) / hourMilliseconds + 1;
  } catch {
    return undefined;
  }
}
