import { z } from "zod";

const prefixes: Readonly<Record<string, number>> = { k: 1, m: 2, g: 3 };

/** Reads a rate such as `20 Mbit/s`, `20Mbps` or `2,5 MB/s`. NaN for any other text, and for the ambiguous `mb/s`. */
export function bytesPerSecond(rate: string): number {
  const [, number = "", prefix = "", binary, unit = ""] =
    /^(\d+(?:\.\d+|,\d\d?)?) *([kmg])(i?)(bits?|bytes?|b)(?:\/s|\/sec|ps)?$/i.exec(rate.trim()) ??
    [];
  if (number === "" || /\d *mb(\/|$)/.test(rate)) return Number.NaN;
  const isBytes = unit === "B" ? !rate.includes("BPS") : /^byte/i.test(unit);
  const factor = (binary ? 1_024 : 1_000) ** (prefixes[prefix.toLowerCase()] ?? 0);
  return (Number(number.replace(",", ".")) * factor) / (isBytes ? 1 : 8);
}

const expected = "a rate of at least 1 Mbit/s with its unit, such as '20 Mbit/s' or '2.5 MB/s'";

export const uploadLimit = z
  .string({ error: expected })
  .refine((rate) => bytesPerSecond(rate) >= 125_000 && bytesPerSecond(rate) < 1e12, expected)
  .optional()
  .describe(
    "Upload rate of all backups of volumes and buckets of one site together, such as `20 Mbit/s` or `2.5 MB/s`. Default: no limit.",
  );
