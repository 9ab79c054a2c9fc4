import { formatValue } from "../../config/problems/problem";

const form =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d)?((?<=:\d\d:\d\d)\.\d+)?(?: ?(Z|UTC|([+-]\d\d)(?::?(\d\d))?))?)?$/i;

export interface WrittenTime {
  /** Without a zone, it is local. */
  readonly start: Date;
  /** The unit of its last field: `14:30Z` lasts a minute. */
  readonly milliseconds: number;
  readonly hasZone: boolean;
}

const dayMilliseconds = 86_400_000;

/** The milliseconds of the smallest unit that a time states. */
function precisionOf(minute: string | undefined, second: string, fraction: string): number {
  if (fraction) return 1;
  if (second) return 1_000;
  return minute ? 60_000 : dayMilliseconds;
}

/** Reads a day, with or without a time and a zone. @returns undefined for any other text */
export function readTime(text: string): WrittenTime | undefined {
  const [, day = "", minute, second = "", fraction = "", zone, hours, minutes = "00"] =
    form.exec(text) ?? [];
  const withoutHours = zone ? "Z" : "";
  const offset = hours === undefined ? withoutHours : `${hours}:${minutes}`;
  const start = new Date(`${day}T${minute ?? "00:00"}${second}${fraction}${offset}`);
  // Date reads 30 February as a day in March.
  if (Number.isNaN(start.getTime()) || !new Date(day).toISOString().startsWith(day))
    return undefined;
  const milliseconds = precisionOf(minute, second, fraction);
  return { start, milliseconds, hasZone: zone !== undefined };
}

/** Later than every backup, also if the clock of the machine that created it was ahead. */
export const maximumTime = new Date(8.64e15);

const isDay = (text: string): boolean => readTime(text)?.milliseconds === dayMilliseconds;

/**
 * Parses the time of a restore. A day means its end in UTC. `latest`, or no value, is `maximumTime`.
 *
 * @param name the option or the argument
 * @returns the problem if the text is not a time
 */
export function parseTime(text = "", name = "--at"): Date | { readonly problem: string } {
  if (text === "" || text === "latest") return maximumTime;
  if (isDay(text)) return new Date(`${text}T23:59:59.999Z`);
  const time = readTime(text);
  if (time?.hasZone) return time.start;
  return {
    problem: `${name}: expected a time with its zone, a day, or latest, got ${formatValue(text)}. Fix: write it like 2026-11-21T14:30+01:00, 2026-11-21T13:30Z or 2026-11-21`,
  };
}
