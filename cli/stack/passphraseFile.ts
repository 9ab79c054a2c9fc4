import { isUtf8 } from "node:buffer";
import { decodeLossy } from "../../base/text";

/*
 * What the bytes of a file with a passphrase can mean. An editor adds spaces, line ends and a byte order mark, and a
 * passphrase can have them too. Only the salt of a stack or a backup tells which reading is right.
 */

/** Pulumi takes the bytes, without the white space at their ends. Undefined if no variable could hold the result. */
export function readingOfPulumi(bytes: Buffer): string | undefined {
  if (!isUtf8(bytes) || bytes.includes(0)) return undefined;
  return bytes.toString().replaceAll(/^\p{White_Space}+|\p{White_Space}+$/gu, "");
}

/** The likeliest first. A file with one plain line has one reading. */
export function readingsOf(bytes: Buffer): readonly string[] {
  const [text, raw] = [decodeLossy(bytes), bytes.toString()];
  const readings = [
    text.trim(),
    readingOfPulumi(bytes),
    text.replace(/\r?\n$/, ""),
    // As `hybrid state fetch` writes it.
    isUtf8(bytes) ? raw.replace(/\n$/, "") : undefined,
  ];
  return [...new Set(readings)].filter((reading) => reading !== undefined);
}
