import { isUtf8 } from "node:buffer";

/* The syntax of a zone file: RFC 1035, 5.1. A no-break space, as web pages have it, also separates words. */

/** A word or a quoted string. Its escapes are not resolved. */
export interface Field {
  readonly text: string;
  readonly isQuoted: boolean;
  /** Whether a comment follows without a space. */
  readonly touchesComment: boolean;
}

/** A record or a directive. Parentheses continue it over several lines. */
export interface Entry {
  readonly line: number;
  /** Whether it begins with white space, and so has the name of the record before it. */
  readonly isIndented: boolean;
  readonly fields: Field[];
  /** The text of its comments. */
  comments: string;
}

export interface ZoneFileProblem {
  readonly line: number;
  readonly message: string;
  /** An edit of that line. */
  readonly fix: string;
  readonly isWarning?: true;
}

/** A line end, a comment, a parenthesis, a quoted string, a word, or the start of an incomplete one. */
const token = /\n|;[^\n]*|[()]|"(?:[^"\\\n]|\\[^\n])*"|(?:[^ \t\u00a0\n;()"\\]|\\[^\n])+|["\\]/g;

/** Splits a zone file into its entries. It stops at a syntax error, after which no line is certain. */
export function zoneEntries(text: string): readonly Entry[] | ZoneFileProblem {
  const entries: Entry[] = [];
  let entry: Entry | undefined;
  let openedIn: number | undefined;
  let line = 1;
  let isIndented = /^[ \t\u00a0]/.test(text);
  const unclosed = (opened: number): ZoneFileProblem => ({
    line: opened,
    message: "expected a ) for the ( of this line, got none",
    fix: "close the parenthesis at the end of the record",
  });
  for (const { 0: word, index } of text.matchAll(token)) {
    if (word === "\n") {
      line++;
      if (openedIn !== undefined) continue;
      entry = undefined;
      isIndented = /[ \t\u00a0]/.test(text.charAt(index + 1));
    } else if (word === "(") {
      if (openedIn !== undefined) return unclosed(openedIn);
      openedIn = line;
    } else if (word === ")") {
      if (openedIn === undefined) {
        const message = "expected a ( before the ), got none";
        return { line, message, fix: "remove it, or put the text in double quotes" };
      }
      openedIn = undefined;
    } else if (word === '"') {
      const message = 'expected a closing " in the same line, got none';
      return { line, message, fix: 'close the text; write a quote inside it as \\"' };
    } else if (word === "\\") {
      const message = "expected a character after the backslash, got the end of the line";
      return { line, message, fix: "remove it; parentheses continue a record in the next line" };
    } else if (word.startsWith(";")) {
      if (entry !== undefined) entry.comments += word;
    } else {
      if (entry === undefined)
        entries.push((entry = { line, isIndented, fields: [], comments: "" }));
      const isQuoted = word.startsWith('"');
      const touchesComment = text.charAt(index + word.length) === ";";
      entry.fields.push({ text: isQuoted ? word.slice(1, -1) : word, isQuoted, touchesComment });
    }
  }
  return openedIn === undefined ? entries : unclosed(openedIn);
}

/** Resolves `\X` and the decimal `\DDD`. Undefined if the result is not UTF-8. */
export function unescapeText(text: string): string | undefined {
  if (!text.includes("\\")) return text;
  const octets = Buffer.from(text)
    .toString("latin1")
    .replaceAll(/\\(?:(\d{3})|(.))/gs, (_, code: string | undefined, character: string) =>
      code === undefined ? character : String.fromCharCode(Number(code)),
    );
  const bytes = Buffer.from(octets, "latin1");
  return /[\u0100-\uffff]/.test(octets) || !isUtf8(bytes) ? undefined : bytes.toString();
}
