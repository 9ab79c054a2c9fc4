import { type Json, objectAt, templateText } from "../../../config/json";
import { printable, withoutControls } from "../../base/terminal/printable";
import { maskedSecret } from "../../stack/state/engineValues";

/* Logs and status messages are written by other people's programs, and can contain secrets. */

const secretName = "pass|pwd|token|secret|key|credential|authorization|cookie";
const assigned = `(?:${secretName})[\\w-]{0,20}(?<!error|exception)\\\\?["']? ?[:=] *`;
const assignment = new RegExp(`(${assigned})\\S.*`, "i");
const credentials = [
  new RegExp(`${assigned}["']?([^\\s"',]{6,})`, "gi"),
  /:\/\/[^\s/:@]*:([^\s@]{4,})@/g,
];

/** The passwords within a line of a configuration file, or within a URL. */
const partsOf = (line: string): readonly string[] =>
  credentials.flatMap((pattern) => [...line.matchAll(pattern)].map(([, part = ""]) => part));

/** The texts by which a log can reveal the values of Secrets, the longest first. */
export function secretForms(secrets: readonly Json[]): readonly string[] {
  const forms = secrets
    .flatMap((secret) => Object.entries(objectAt(secret, "data")))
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

/** A status message without known secrets. */
export const safeMessage = (text: string, forms: readonly string[]): string =>
  printable(withoutKnown(text, forms));

/** A line of a log, also without what looks like a credential. */
export const safeLogLine = (line: string, forms: readonly string[]): string =>
  printable(
    withoutKnown(line, forms)
      .replace(assignment, `$1${maskedSecret}`)
      .replace(/(\bpassword\b[^:]{0,60}: +|\bBearer +)\S+/i, `$1${maskedSecret}`),
  );
