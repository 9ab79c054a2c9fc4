import type { z } from "zod";
import { bucketNameIn } from "../../sections/values/bucketAddress";
import { cleanForm } from "../../sections/values/cleanForm";

/** A command line as a list. Only a shell can interpret quotes, variables and operators. */
function commandLines(text: string, key: string): readonly unknown[] {
  if (!/["'$&|;<>*`\\]/.test(text)) return [text.split(/\s+/)];
  return key === "command" ? [["sh", "-c", text]] : [];
}

/** `2G` and `512mb` as binary sizes. A size between two whole numbers is rounded up. */
function sizes(schema: z.ZodType, text: string, key: string): readonly unknown[] {
  const binary = text.replace(
    /^([\d.]+) *([kmgt])i?b?$/i,
    (_, size: string, unit: string) => `${size}${unit.toUpperCase()}i`,
  );
  const size = cleanForm(schema, binary, key);
  return typeof size === "number" && /[KMGT]i$/.test(binary) ? [Math.ceil(size)] : [];
}

/** `nas:/volume1/media`, as `mount` takes it. */
const nfsExport = /^([\w.-]+):(\/(?!\/).*)$/;

/** Keys of hosts, for which people paste a URL. */
const hostKeys = /^(host|egress$|registry|server$|gateway$|nameservers$)/;

function guessesForText(schema: z.ZodType, written: string, key: string): readonly unknown[] {
  const text = written.replaceAll(/\p{Cf}/gu, "").trim();
  if (text === "") return [];
  if (key === "command" || key === "args") return commandLines(text, key);
  const [, server, directory] = nfsExport.exec(text.replace(/^nfs:\/\/([^:/]+):?/, "$1:")) ?? [];
  if (directory !== undefined && /^(server|path)$/.test(key))
    return [key === "path" ? directory : server];
  if (key === "bucket") return [bucketNameIn(text), text.toLowerCase().replaceAll(/[\s_]+/g, "-")];
  const address = text.replace(/^[a-z][a-z0-9+.-]*:\/\//i, "");
  const isUrl = address !== text;
  return [
    text,
    ...sizes(schema, text, key),
    // The tag of an image keeps its letter case.
    address.replace(/^.*\/[^:@]*|^[^:@]*/, (name) => name.toLowerCase()),
    text.toLowerCase().replaceAll(/[\s_]+/g, "-"),
    ...(isUrl && hostKeys.test(key)
      ? [address.replace(/\/.*/, ""), address.replace(/[:/].*/, "")]
      : []),
    text.replace(/^(https?:\/\/[^/]+)\/$/, "$1"),
    ...(!isUrl && text.includes(".") ? [`https://${text}`] : []),
    ...(isUrl ? [] : [`/${text.replace(/^\.?\/+/, "").replaceAll(/\/+/g, "/")}`]),
    ...(key === "extensions" ? [`siderolabs/${text}`] : []),
    [text],
    text.split(/[\s,]+/),
  ];
}

function guessesFor(schema: z.ZodType, written: unknown, key: string): readonly unknown[] {
  if (typeof written === "string") return guessesForText(schema, written, key);
  if (written === undefined || written === null) return [];
  // No node has a few MiB.
  const meansGiB = key.endsWith("MiB") && !schema.safeParse(1_023).success;
  if (typeof written === "number" && meansGiB && written <= 128) return [written * 1_024];
  if (typeof written === "number" && /(iB|^volumes)$/.test(key)) return [Math.ceil(written)];
  // An entry without its dash.
  if (!Array.isArray(written)) return [[written]];
  const entries: readonly unknown[] = written;
  if (entries.some((entry) => typeof entry !== "string")) return [];
  return [entries.map((entry) => guessedValue(schema, entry, key) ?? entry).flat()];
}

/**
 * The valid value that an invalid one most likely means; undefined without one. Unlike a spelling, it may be
 * wrong, so only a fix shows it.
 *
 * @param key the last key in the path of the value
 */
export function guessedValue(schema: z.ZodType, written: unknown, key: string): unknown {
  return guessesFor(schema, written, key)
    .map((guess) => cleanForm(schema, guess, key))
    .find((guess) => schema.safeParse(guess).success);
}
