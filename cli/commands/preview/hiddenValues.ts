import { isRecord } from "../../../config/values";

const hiddenKey = /^(env|files|(hybrid:)?helmValues)$/;
const mask = "[hidden]";

/** Without quotes, a shorter value cannot be told from a count or a word of the message. */
const leastLength = 4;

/** Returns a function that removes the values of `env`, `files` and `helmValues` from a message, and each quoted value. */
export function valueHider(sections: unknown): (message: string) => string {
  const [hidden, others] = [new Set<string>(), new Set<string>()];
  const collect = (value: unknown, to: Set<string>): void => {
    if (Array.isArray(value) || isRecord(value)) {
      for (const [key, one] of Object.entries(value))
        collect(one, hiddenKey.test(key) ? hidden : to);
    } else if (typeof value === "string" || typeof value === "number") {
      for (const line of String(value).split("\n")) to.add(line.trim());
    }
  };
  collect(sections, others);
  // The name of an application stays, although a variable repeats it.
  const values = [...hidden]
    .filter((one) => one.length >= leastLength && !others.has(one))
    .toSorted((one, other) => other.length - one.length)
    .map((one) => one.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&"))
    .map((one) => new RegExp(`(?<![a-zA-Z0-9])${one}(?![a-zA-Z0-9])`, "g"));
  const hideQuoted = (finding: string): string =>
    finding
      .replaceAll(/"(?:\\.|[^"\\])*"(:(?! ))?/g, (text, ofKey?: string) => (ofKey ? text : mask))
      .replace(/(?<=\b(?:env|files|helmValues)\b.*, got ).*/, mask);
  const hideValues = (line: string): string =>
    values.reduce((text, value) => text.replaceAll(value, mask), line);
  // The offered settings stay ready to paste.
  return (message) =>
    message
      .replaceAll(/^.*?(?=hybrid:policy: \{|$)/gm, hideValues)
      .replaceAll(/^.*?(?=\. Fix: |To allow it, |$)/gm, hideQuoted);
}
