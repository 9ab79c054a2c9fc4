import type { z } from "zod";
import { bucketNameIn } from "../../sections/values/bucketAddress";
import { cleanForm } from "../../sections/values/cleanForm";

/* Each function lists its guesses, the most likely one first. The schema selects among them. */

const invisibleCharacters = /\p{Cf}/gu;
const shellSyntax = /["'$&|;<>*`\\]/;
const urlScheme = /^[a-z][a-z0-9+.-]*:\/\//i;
const originWithSlash = /^(https?:\/\/[^/]+)\/$/;

/** `2G`, `512mb` or `1.5 GiB`. */
const sizeWithUnit = /^([\d.]+) *([kmgt])i?b?$/i;

/** The part of an image before its tag or digest. Its registry can have a port. */
const imageName = /^.*\/[^:@]*|^[^:@]*/;

/** `nas:/volume1/media`, as `mount` takes it. */
const nfsExport = /^([\w.-]+):(\/(?!\/).*)$/;

/** `nfs://nas`, before the directory. */
const nfsUrlStart = /^nfs:\/\/([^:/]+):?/;

/** Keys of hosts, for which people paste a URL. */
const hostKeys = /^(host|egress$|registry|server$|gateway$|nameservers$)/;

/** Keys of whole sizes, such as `memoryMiB`. */
const sizeKeys = /(iB|^volumes)$/;

const asLabel = (text: string): string => text.toLowerCase().replaceAll(/[\s_]+/g, "-");

const asAbsolutePath = (text: string): string =>
  `/${text.replace(/^\.?\/+/, "").replaceAll(/\/+/g, "/")}`;

/** The tag of an image keeps its letter case. */
const withLowerCaseName = (text: string): string =>
  text.replace(imageName, (name) => name.toLowerCase());

/** A command line as a list. Only a shell can interpret quotes, variables and operators. */
function commandLines(text: string, key: string): readonly unknown[] {
  if (!shellSyntax.test(text)) return [text.split(/\s+/)];
  return key === "command" ? [["sh", "-c", text]] : [];
}

/** `2G` and `512mb` as binary sizes. A size between two whole numbers is rounded up. */
function sizes(schema: z.ZodType, text: string, key: string): readonly number[] {
  const binary = text.replace(
    sizeWithUnit,
    (_, size: string, unit: string) => `${size}${unit.toUpperCase()}i`,
  );
  if (!/[KMGT]i$/.test(binary)) return [];
  const size = cleanForm(schema, binary, key);
  return typeof size === "number" ? [Math.ceil(size)] : [];
}

/** The part of a whole NFS export that belongs to the key `server` or `path`. */
function partOfNfsExport(text: string, key: string): string | undefined {
  const [, server, directory] = nfsExport.exec(text.replace(nfsUrlStart, "$1:")) ?? [];
  if (key === "server") return server;
  return key === "path" ? directory : undefined;
}

function guessesForUrl(url: string, key: string): readonly string[] {
  const withoutSlash = url.replace(originWithSlash, "$1");
  if (!hostKeys.test(key)) return [withoutSlash];
  const hostWithPort = url.replace(urlScheme, "").replace(/\/.*/, "");
  const host = url.replace(urlScheme, "").replace(/[:/].*/, "");
  return [hostWithPort, host, withoutSlash];
}

/** A URL without its scheme, or a path without its first slash. */
function guessesWithPrefix(text: string): readonly string[] {
  const path = asAbsolutePath(text);
  return text.includes(".") ? [`https://${text}`, path] : [path];
}

function guessesForText(schema: z.ZodType, written: string, key: string): readonly unknown[] {
  const text = written.replaceAll(invisibleCharacters, "").trim();
  if (text === "") return [];
  if (key === "command" || key === "args") return commandLines(text, key);
  if (key === "bucket") return [bucketNameIn(text), asLabel(text)];
  const ofNfsExport = partOfNfsExport(text, key);
  if (ofNfsExport !== undefined) return [ofNfsExport];

  const guesses: unknown[] = [text, ...sizes(schema, text, key)];
  guesses.push(withLowerCaseName(text.replace(urlScheme, "")), asLabel(text));
  guesses.push(...(urlScheme.test(text) ? guessesForUrl(text, key) : guessesWithPrefix(text)));
  if (key === "extensions") guesses.push(`siderolabs/${text}`);
  // A list of one entry, or of several.
  guesses.push([text], text.split(/[\s,]+/));
  return guesses;
}

function guessesForNumber(schema: z.ZodType, written: number, key: string): readonly unknown[] {
  // No node has a few MiB.
  const needsGiB = key.endsWith("MiB") && !schema.safeParse(1_023).success;
  if (needsGiB && written <= 128) return [written * 1_024];
  return sizeKeys.test(key) ? [Math.ceil(written)] : [[written]];
}

function guessesForList(
  schema: z.ZodType,
  entries: readonly unknown[],
  key: string,
): readonly unknown[] {
  if (entries.some((entry) => typeof entry !== "string")) return [];
  // The schema is that of the list, so the guess for an entry is a list too.
  return [entries.flatMap((entry) => guessedValue(schema, entry, key) ?? entry)];
}

function guessesFor(schema: z.ZodType, written: unknown, key: string): readonly unknown[] {
  if (written === undefined || written === null) return [];
  if (typeof written === "string") return guessesForText(schema, written, key);
  if (typeof written === "number") return guessesForNumber(schema, written, key);
  if (Array.isArray(written)) return guessesForList(schema, written, key);
  // An entry without its dash.
  return [[written]];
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
