import { readFileSync } from "node:fs";
import { FixableError } from "./fixableError";

/** The bytes are binary data, or text in an unsupported encoding. The caller adds the name of the file. */
export class EncodingError extends FixableError {
  public constructor(public readonly line: number) {
    super(`line ${line}: expected UTF-8, got another encoding`, "save the file as UTF-8");
  }
}

/** UTF-16 needs its byte order mark. The result has no such mark. */
function decode(bytes: Buffer, fatal: boolean): string {
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[bytes.subarray(0, 2).toString("hex")];
  return new TextDecoder(encoding ?? "utf-8", { fatal }).decode(bytes);
}

/** Whether a text came from binary data or from an unsupported encoding. */
export const isMisdecoded = (text: string): boolean => /[\uFFFD\0\p{Surrogate}]/u.test(text);

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark. The text keeps its line ends.
 *
 * @param options `ignoresComments` accepts any bytes in a comment that begins with `#`
 * @throws EncodingError
 */
export function decodeText(bytes: Buffer, { ignoresComments = false } = {}): string {
  try {
    const text = decode(bytes, true);
    // UTF-16 without a byte order mark is valid UTF-8, but has NUL characters.
    if (!text.includes("\0")) return text;
  } catch {
    // The error of the decoder has no position.
  }
  const text = decode(bytes, false);
  const checked = ignoresComments ? text.replaceAll(/(^|[ \t])#.*/gm, "") : text;
  const index = checked.split(/\r\n?|\n/).findIndex(isMisdecoded);
  if (index >= 0) throw new EncodingError(index + 1);
  return text;
}

/**
 * Never fails: invalid bytes become U+FFFD, and a single carriage return becomes a line feed. Use it only where a
 * later step validates the content, or where a refusal would stop a backup or a restore.
 */
export const decodeLossy = (bytes: Buffer): string =>
  decode(bytes, false).replaceAll(/\r(?!\n)/g, "\n");

/** `decodeLossy` for a file. */
export const readLossy = (file: string | number): string => decodeLossy(readFileSync(file));
