import { formatValue } from "../../../config/problems/problem";
import { UsageError } from "../../base/command/exitCodes";
import { readTime } from "../../base/time";

const unitSeconds: Readonly<Record<string, number>> = { d: 86_400, h: 3_600, m: 60, s: 1 };

function millisecondsOf(text: string, now: number): number {
  if (/^(\d+(\.\d+)?[dhms])+$/.test(text)) {
    const parts = [...text.matchAll(/([\d.]+)(\w)/g)];
    const seconds = parts.map(([, count, unit = ""]) => Number(count) * (unitSeconds[unit] ?? 0));
    return Math.max(0, now - 1_000 * seconds.reduce((sum, part) => sum + part));
  }
  if (/^\d{9,10}(\.\d+)?$/.test(text)) return 1_000 * Number(text);
  return readTime(text)?.start.getTime() ?? NaN;
}

/** Reads `--since` as Docker does: a duration, a Unix time, or a date, which is local without a zone. */
export function sinceOf(text: string | undefined, now = Date.now()): Date | undefined {
  if (text === undefined) return undefined;
  const time = new Date(millisecondsOf(text, now));
  if (!Number.isNaN(time.getTime())) return time;
  throw new UsageError(
    `--since: expected a duration or a time, got ${formatValue(text)}`,
    "write it like 10m, 1h30m, 2d or 2026-11-21T14:30",
  );
}

/** @returns undefined for all lines */
export function tailOf(text = "all"): number | undefined {
  if (text === "all" || text === "-1") return undefined;
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new UsageError(
    `--tail: expected a number of lines, got ${formatValue(text)}`,
    "write it like 100, or all",
  );
}
