import { stripVTControlCharacters } from "node:util";
import { worded } from "../../../config/problems/wording";

export const withoutControls = (text: string): string =>
  stripVTControlCharacters(text)
    .replaceAll(/[\t\n\u2028\u2029]/g, " ")
    .replaceAll(/[\p{Cc}\p{Cf}]/gu, "");

/** A text of several lines that cannot control a terminal. It keeps newlines and tabs. */
export const printableLines = (text: string): string =>
  stripVTControlCharacters(text).replaceAll(/(?![\t\n])[\p{Cc}\p{Cf}]/gu, "");

/** A message of a command as it is printed. */
export const printedMessage = (text: string): string => worded(printableLines(text));

/** A report as JSON, with each text worded as a message. */
export const reportJson = (report: unknown): string =>
  JSON.stringify(report, (_, part: unknown) => (typeof part === "string" ? worded(part) : part), 2);

/** The text of another program or a server, as one line that cannot control a terminal. */
export function printable(text: string, length = 400): string {
  const line = withoutControls(text).trimEnd();
  return line.length > length ? `${line.slice(0, length - 1)}…` : line;
}

/** Replaces secrets in a text. */
export function maskSecrets(text: string, secrets: Iterable<string>): string {
  let masked = text;
  for (const secret of secrets) if (secret.length > 3) masked = masked.replaceAll(secret, "***");
  return masked;
}
