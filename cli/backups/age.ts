// @lazyImports
import { CronExpressionParser } from "cron-parser";

const hourMilliseconds = 3_600_000;
/** Covers the longest interval of schedules by day of the week or of the month. */
const runCount = 64;

function longestIntervalHours(cron: string, now: Date): number {
  // The default schedules need no parser, which would take a tenth of the time of `hybrid status`.
  const [, hour] = /^[1-5]?\d (1?\d|2[0-3]|\*|\*\/6) \* \* \*$/.exec(cron) ?? [];
  if (hour !== undefined) return { "*": 1, "*/6": 6 }[hour] ?? 24;
  const schedule = CronExpressionParser.parse(cron, { currentDate: now, tz: "UTC" });
  const runs = schedule.take(runCount).map((run) => run.getTime());
  const intervals = runs.slice(1).map((run, index) => run - (runs[index] ?? run));
  return Math.max(...intervals) / hourMilliseconds;
}

/**
 * Maximum age of the newest backup: twice the longest interval of the schedule, plus one hour for the job
 * itself. One failed job is tolerated, two are not.
 *
 * @param cron five fields, in UTC
 * @returns undefined if the schedule is invalid or never runs, such as on 31 February
 */
export function maximumAgeHours(cron: string, now: Date): number | undefined {
  try {
    return 2 * longestIntervalHours(cron, now) + 1;
  } catch {
    return undefined;
  }
}
