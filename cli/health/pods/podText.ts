import { templateText } from "../../../base/json";
import type { Secret } from "../../../base/kubernetes/kinds/builtIn";
import { printable, withoutControls } from "../../base/terminal/printable";
import { maskedSecret } from "../../../base/pulumi/engineValues";

/* Logs and status messages are written by other people's programs, and can contain secrets. */

const secretName = "pass|pwd|token|secret|key|credential|authorization|cookie";
const assigned = `(?:${secretName})[\\w-]{0,20}(?<!error|exception)\\\\?["']? ?[:=] *`;
/** Whether the end of a line is no value: a complaint in plain words, or the name of a missing variable. */
const isComplaint = (line: string, start: number): boolean =>
  /^(must|is|not|no|cannot|should|required|missing|invalid|expected|too)( [a-z]+)+[.!]?$/.test(
    line.slice(start),
  ) ||
  (/missing|required/i.test(line.slice(0, start)) && /^[A-Z]+(_[A-Z]+)+$/.test(line.slice(start)));
const credentials = [
  new RegExp(`${assigned}["']?([^\\s"',]{6,})`, "gi"),
  /:\/\/[^\s/:@]*:([^\s@]{4,})@/g,
];

/** The passwords within a line of a configuration file, or within a URL. */
const partsOf = (line: string): readonly string[] =>
  credentials.flatMap((pattern) => [...line.matchAll(pattern)].map(([, part = ""]) => part));

/** The texts by which a log can reveal the values of Secrets, the longest first. */
export function secretForms(secrets: readonly Secret[]): readonly string[] {
  const forms = secrets
    .flatMap((secret) => Object.entries(secret.data ?? {}))
    .flatMap(([key, encoded]) => {
      const value = Buffer.from(templateText(encoded), "base64").toString();
      // Secrets also hold ports and user names.
      const shortest = new RegExp(secretName, "i").test(key) ? 4 : 8;
      return value
        .split("\n")
        .map((line) => line.trim())
        .filter((line) => line.length >= shortest)
        .flatMap((line) => [line, ...partsOf(line)])
        .flatMap((line) => [
          withoutControls(line),
          encodeURIComponent(line),
          JSON.stringify(line).slice(1, -1),
          templateText(encoded),
        ]);
    });
  return [...new Set(forms)].filter(Boolean).toSorted((a, b) => b.length - a.length);
}

const withoutKnown = (text: string, forms: readonly string[]): string =>
  forms
    .reduce((rest, form) => rest.replaceAll(form, maskedSecret), withoutControls(text))
    .replaceAll(/(:\/\/[^\s/:@]*:)[^\s@]+@/g, `$1${maskedSecret}@`);

/** A status message without known secrets. A long one loses its middle, because its end names the fault. */
export const safeMessage = (text: string, forms: readonly string[]): string =>
  printable(withoutKnown(text, forms).replace(/^(.{150}).{2,}(.{249})$/, "$1…$2"));

/** Masks the rest of a line from the first value that is assigned to a name such as `token`. */
function withoutAssigned(line: string): string {
  for (const { 0: name, index } of line.matchAll(new RegExp(`${assigned}(?=\\S)`, "gi"))) {
    const start = index + name.length;
    if (!name.endsWith(": ") || !isComplaint(line, start))
      return line.slice(0, start) + maskedSecret;
  }
  return line;
}

/** A line of a log, also without what looks like a credential. */
export const safeLogLine = (line: string, forms: readonly string[]): string =>
  printable(
    withoutAssigned(withoutKnown(line, forms)).replace(
      /(\bpassword\b[^:]{0,60}: +|\bBearer +)\S+/gi,
      (whole, start: string, at: number, text: string) =>
        start.includes(":") && isComplaint(text, at + start.length) ? whole : start + maskedSecret,
    ),
  );

/** Of Node.js, Java, Python and Go. */
const stackFrame =
  /^\s+(at |File "|\.\.\. \d+ |\/\S+\.go:\d)|^\S+\(.*0x.*\)$|^Node\.js v|^\s*[\^~}]*$/;
const errorLine = /error|fatal|panic|exception|emerg|denied|cannot|failed/i;

/** The end of a log without the frames of a stack trace. If that has no error, the last one precedes it. */
export function tellingLines(all: readonly string[], count: number): readonly string[] {
  const lines = all.filter((line) => !stackFrame.test(line));
  const error = lines.findLastIndex((line) => errorLine.test(line));
  const isCut = error >= 0 && error < lines.length - count;
  return isCut
    ? [...lines.slice(error, error + 1), ...lines.slice(1 - count)]
    : lines.slice(-count);
}
