import { FixableError } from "../../../base/fixableError";

/* Interpolation and `.env` files, as the Compose Specification defines them. */

export type Variables = ReadonlyMap<string, string>;

/** Stands for a variable that has no value, so that its uses can still be matched with each other. */
const unset = (name: string, isRequired: boolean): string =>
  `\uE000${name}${isRequired ? "?" : ""}\uE001`;
const unsetPattern = /\uE000(\w+)(\??)\uE001/g;

/** The variables of a text without which Compose refuses to start. */
export const requiredIn = (text: string): readonly string[] =>
  [...text.matchAll(unsetPattern)].flatMap(([, name = "", mark]) => (mark === "?" ? name : []));

/** With `${NAME}` for each variable without a value. */
export const withUnsetNames = (text: string): string => text.replaceAll(unsetPattern, "$${$1}");

/** The variables without a value in an interpolated text. */
export const unsetIn = (text: string): readonly string[] =>
  [...text.matchAll(unsetPattern)].map(([, name = ""]) => name);

/** As Compose has it: a variable without a value is empty. */
export const withoutUnset = (text: string): string => text.replaceAll(unsetPattern, "");

/** A path below `$HOME`, which the shell sets and `.env` does not, with `~` in its place. */
export const withTilde = (file: string): string => file.replace(/^\uE000HOME\??\uE001/, "~");

const maximumLength = 131_072;
const maximumDepth = 16;

/** The index of the brace that closes the one at `start`; -1 without one. */
function closingBrace(text: string, start: number): number {
  let depth = 0;
  for (let index = start; index < text.length; index += 1) {
    if (text[index] === "{") depth += 1;
    if (text[index] === "}" && (depth -= 1) === 0) return index;
  }
  return -1;
}

function expand(expression: string, variables: Variables, depth: number): string {
  const [, name, colon, operator, operand = ""] =
    /^([A-Za-z_]\w*)(?:(:?)([-+?])(.*))?$/s.exec(expression) ?? [];
  if (name === undefined) {
    throw new FixableError("expected ${NAME} or ${NAME:-default}", "write $$ for a dollar sign");
  }
  const value = variables.get(name);
  const isSet = value !== undefined && !(colon === ":" && withoutUnset(value) === "");
  if (operator === "+") return isSet ? interpolate(operand, variables, depth + 1) : "";
  if (isSet) return value;
  return operator === "-"
    ? interpolate(operand, variables, depth + 1)
    : unset(name, operator === "?");
}

/** @throws Error without the text, which may be a password */
export function interpolate(text: string, variables: Variables, depth = 0): string {
  if (depth > maximumDepth) {
    throw new FixableError(`expected at most ${maximumDepth} levels of \${…}`, "remove levels");
  }
  const reference = /\$(\$|\{|[A-Za-z_]\w*)/g;
  let [result, end] = ["", 0];
  for (let match = reference.exec(text); match !== null; match = reference.exec(text)) {
    const [, start = ""] = match;
    result += text.slice(end, match.index);
    if (start === "{") {
      const close = closingBrace(text, match.index + 1);
      if (close < 0)
        throw new FixableError("${ is not closed", "add }, or write $$ for a dollar sign");
      result += expand(text.slice(match.index + 2, close), variables, depth);
      reference.lastIndex = close + 1;
    } else {
      result += start === "$" ? "$" : expand(start, variables, depth);
    }
    end = reference.lastIndex;
    if (result.length > maximumLength) {
      throw new FixableError("expected a value of at most 128 KiB", "put the text in a file");
    }
  }
  return result + text.slice(end);
}

const escapes: Readonly<Record<string, string>> = {
  n: "\n",
  r: "\r",
  t: "\t",
  $: "$$",
  '"': '"',
  "\\": "\\",
};

const linePattern =
  /[^\S\n]*(?:(?:export[^\S\n]+)?([\w.[\]-]+)[^\S\n]*(?:[=:][^\S\n]*(?:'((?:\\.|[^'\\])*)'|"((?:\\.|[^"\\])*)"|((?![\s'"])[^\n]*)|))?)?[^\S\n]*(?:#[^\n]*)?(?:\n|$)/sy;

/**
 * Reads a `.env` file.
 *
 * @param outer variables that its values can refer to, besides its earlier lines
 * @throws Error with the line
 */
export function parseVariables(text: string, outer: Variables = new Map()): Variables {
  const own = new Map<string, string>();
  const visible = new Map(outer);
  for (let offset = 0; offset < text.length; offset = linePattern.lastIndex) {
    linePattern.lastIndex = offset;
    try {
      const match = linePattern.exec(text);
      if (match === null)
        throw new FixableError("expected NAME=value", "check the name and the quotes");
      const [line, name, single, double, plain = ""] = match;
      if (name === undefined || !/^[^#]*[=:]/.test(line)) continue;
      const written =
        double?.replaceAll(/\\(.)/g, (whole, letter: string) => escapes[letter] ?? whole) ??
        // A `#` directly after the `=` belongs to the value.
        (/^[^=:]*[=:]\s+#/.test(line) ? "" : plain.replace(/\s#.*/, "").trim());
      const value = single?.replaceAll("\\'", "'") ?? interpolate(written, visible);
      own.set(name, value);
      visible.set(name, value);
    } catch (cause) {
      const line = text.slice(0, offset).split("\n").length;
      throw new Error(`line ${line}: ${(cause as Error).message}`, { cause });
    }
  }
  return own;
}
