import { z } from "zod";

const timeSchema = z.union([z.iso.datetime({ offset: true }), z.iso.date()]);

/** Later than every backup, also if the clock of the machine that created it was ahead. */
export const maximumTime = new Date(8.64e15);

/**
 * Parses `--at`. A date means the end of the day in UTC. Without a value, the newest backup is selected.
 *
 * @returns the problem if the text is not a time
 */
export function parseTime(text = ""): Date | { readonly problem: string } {
  if (text === "") return maximumTime;
  if (!timeSchema.safeParse(text).success) {
    return {
      problem: `--at: expected a date or a time, got "${text}". Fix: --at 2026-11-21 or --at 2026-11-21T22:45:00Z`,
    };
  }
  return new Date(text.includes("T") ? text : `${text}T23:59:59.999Z`);
}
