import { isCollection, isScalar, type Node, type Scalar, visit } from "yaml";
import { labelOf } from "./configSize";
import { formatValue } from "../problems/problem";
import { holdsAppSecrets } from "../base/secrets/coreSecrets";
import { shortKey } from "./stackKeys";
import { engineNumber, engineTimestamp, keyProblem } from "./unquotedValues";
import { maximumErrors, type Path, pathOf, type YamlText } from "./yamlText";

/*
 * Valid YAML 1.2 that the engine's parser, gopkg.in/yaml.v3, rejects or splits differently.
 * tests/engine/stackSyntax.test.ts gives each form to the engine.
 */

/** What the engine cannot read, and the fix. */
type Refusal = readonly [what: string, fix: string];

type Span = readonly [start: number, end: number];

const inQuotes = "put the text in quotes";

/**
 * The engine writes all values as YAML and reads them again. It writes a text of several lines as a block,
 * unless it has a character to escape or a line that ends with a space.
 */
export const isRewrittenAsBlock = (text: string): boolean =>
  text.includes("\n") &&
  !/[^\t\n -~\u00a0-\ud7ff\ue000-\ufefe\uff00-\ufffd]| ([\n\u2028\u2029]|$)/.test(text);

/** The tags of YAML itself, with the scalars that they accept. */
const scalarTags: Readonly<Record<string, (source: string) => boolean>> = {
  binary: (source) =>
    /^([a-z\d+/]{4})*([a-z\d+/]{2}[a-z\d+/=]=)?$/i.test(source.replaceAll("\n", "")),
  bool: (source) => /^(true|True|TRUE|false|False|FALSE)$/.test(source),
  float: (source) => engineNumber(source) !== undefined,
  int: (source) => Number.isInteger(engineNumber(source)) && !/^[^x]*[.e]/i.test(source),
  null: (source) => /^(~|null|Null|NULL|)$/.test(source),
  timestamp: (source) => engineTimestamp(source) !== undefined,
};

/** The name of a tag of YAML itself, such as `str`. */
export const coreTag = ({ tag }: Node): string | undefined =>
  /^tag:yaml\.org,2002:(str|binary|bool|float|int|null|timestamp|map|seq|merge)$/.exec(
    tag ?? "",
  )?.[1];

function plainRefusal(source: string, after: string, isInFlow: boolean): Refusal | undefined {
  if (/^([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$/.test(source)) {
    return ["a number that JSON does not have", inQuotes];
  }
  if (!isInFlow) return undefined;
  if (source.includes("?")) return ["an unquoted ? inside {…} or […]", inQuotes];
  if (source.startsWith(":"))
    return ["an unquoted text that begins with : inside {…} or […]", inQuotes];
  if (source !== "" && /^:[,[\]{}]/.test(after)) {
    return ["a colon without a space after it inside {…} or […]", `add a space, or ${inQuotes}`];
  }
  return undefined;
}

function scalarRefusal(scalar: Scalar, text: string, isInFlow: boolean): Refusal | undefined {
  const { source = "", type, range } = scalar;
  const [start = 0, end = 0] = range ?? [];
  const written = text.slice(start, end);
  const tag = coreTag(scalar);
  if (tag !== undefined && scalarTags[tag]?.(source) === false) {
    return [`this value as !!${tag}`, `remove !!${tag}`];
  }
  if (
    isInFlow &&
    scalar.tag !== undefined &&
    written === "" &&
    !/\s/.test(text.slice(start - 1, start + 1))
  ) {
    return ["an unquoted text that begins with !", inQuotes];
  }
  if (type === "QUOTE_DOUBLE") {
    const escapes: readonly string[] = written.match(/\\(ud[89a-f]..|U0000d[89a-f]..|.)/gis) ?? [];
    if (escapes.includes("\\/")) return ["the escape \\/", "write / without the backslash"];
    const half = escapes.find((escape) => escape.length > 2);
    if (half !== undefined) return [`the escape ${half}`, "write the character itself"];
  }
  const startsWithTab =
    /^[|>][-+]?(?![-+\d]).*\r?\n( *\r?\n)* *\t/.test(written) ||
    (source.startsWith("\t") && isRewrittenAsBlock(source));
  if (startsWithTab) {
    return [
      "a text of several lines that begins with a tab",
      "remove the tab, or move the text to a file beside the stack file (docs/stack-file.md)",
    ];
  }
  if (type !== "PLAIN" || (scalar.tag !== undefined && !isInFlow)) return undefined;
  return plainRefusal(source, text.slice(end, end + 2), isInFlow);
}

/** @param path of the map */
function keyRefusal(key: Node, path: Path, text: string): Refusal | undefined {
  if (isCollection(key)) return ["a map or a list as a key", `${inQuotes}, such as "{{ name }}"`];
  if (!isScalar(key)) return undefined;
  const { source = "", range } = key;
  const [start = 0, end = 0] = range ?? [];
  if (start === end) return ["an empty key", "write the key before the colon"];
  const [colon] = /^\s*:/.exec(text.slice(end, end + 1_024)) ?? [];
  const isExplicit = /\?\s+$/.test(text.slice(Math.max(0, start - 80), start));
  const written = text.slice(start, end) + (colon ?? "");
  if (colon !== undefined && !isExplicit && /\n|^.{1026}/.test(written)) {
    return [
      "a key that does not end in its line",
      "write key and colon in one line, and check the commas",
    ];
  }
  if (
    path.length === 0 &&
    key.type === "PLAIN" &&
    (typeof key.value !== "string" || keyProblem(source)) &&
    source !== "<<"
  ) {
    return ["a key at the top level that is no text", "put the key in quotes, or remove it"];
  }
  if (path.join() === "config" && !/^[^:]*(:(config:)?[^:]*)?$/.test(source)) {
    return [
      "a key with several colons",
      "write <namespace>:<name>, and the keys of a section in the lines below it",
    ];
  }
  return undefined;
}

/** Where the nodes of a document are in its text. */
interface Layout {
  readonly scalars: Span[];
  readonly quoted: Span[];
  readonly flows: Span[];
  /** Indentation of the collection around each unquoted scalar, by the end of the scalar. */
  readonly indents: Map<number, number>;
}

/** @param spans in the order of the text */
function contains(spans: readonly Span[], offset: number): boolean {
  let [low, high] = [0, spans.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((spans[middle]?.[1] ?? 0) <= offset) low = middle + 1;
    else high = middle;
  }
  return (spans[low]?.[0] ?? Infinity) <= offset;
}

type RefusalAt = readonly [offset: number, refusal: Refusal];

/** The first character that the engine rejects, or takes for a line end. */
function characterRefusal(text: string, { scalars, quoted }: Layout): RefusalAt | undefined {
  for (const { 0: character, index } of text.matchAll(/[^\t\n\r -~\u00a0-\u2027\u202a-\ufffd]/g)) {
    const around = text.slice(Math.max(0, index - 1), index + 2);
    // A line end is harmless inside a quoted word, and at the end of a comment.
    const isHarmless = contains(quoted, index)
      ? /^\S[\u2028\u2029]\S$/.test(around)
      : !contains(scalars, index) && /[\u0085\u2028\u2029][\r\n]$/.test(around);
    if (isHarmless) continue;
    const code = character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
    const fix = `remove it, or write \\u${code} in double quotes`;
    return [index, [`the invisible character U+${code}`, fix]];
  }
  return undefined;
}

/** The first tab that the engine takes for indentation: at the start of a line, or after a dash. */
function tabRefusal(text: string, { scalars, flows, indents }: Layout): RefusalAt | undefined {
  let start = 0;
  let previous = { end: 0, isComment: false };
  for (const line of text.split("\n")) {
    const [before] = /^ *([-?] +)*[-?]?(?=\t)/.exec(line) ?? [];
    if (before !== undefined && !contains(scalars, start + before.length)) {
      // The engine skips white space after an unquoted text if it is indented further, and between comments.
      const indent = before.trim() === "" ? indents.get(previous.end) : undefined;
      const isSkipped =
        indent === undefined
          ? contains(flows, start + before.length) ||
            (previous.isComment && /^\s*#/.test(text.slice(start, start + 512)))
          : before.length > indent;
      const fix = "remove it, or indent with spaces";
      if (!isSkipped) return [start, ["a tab in the indentation, even in an empty line", fix]];
    }
    const end = start + line.trimEnd().length;
    if (end > start)
      previous = { end, isComment: /^\s*#/.test(line) && !contains(scalars, end - 1) };
    start += line.length + 1;
  }
  return undefined;
}

/** The first line before the document that the engine rejects. */
function directiveRefusal(text: string, start: number): RefusalAt | undefined {
  const found = /^(%(?!TAG |YAML +1\.1\b)|\.\.\.)\S*/m.exec(text.slice(0, start));
  return found
    ? [found.index, [`a line with ${found[0]} before the document`, "remove the line"]]
    : undefined;
}

/** Path and value for a message. Secrets, which are no sections, are not shown. */
function subjectOf(path: Path, node: Node): { readonly place: string; readonly got: string } {
  const [root, key = "", ...below] = path;
  if (root !== "config" || path.length < 2) return { place: "", got: "" };
  const isPublic = below.length > 0 && !holdsAppSecrets([shortKey(String(key)), ...below]);
  const value = isPublic && isScalar(node) ? node.source : undefined;
  return {
    place: `${labelOf([key, ...below])}: `,
    got: value ? `, got ${formatValue(value)}` : "",
  };
}

/** Errors with line and fix for a text that our parser accepts, but not the engine's. */
export function engineSyntaxErrors(
  text: string,
  { document, lineAt }: YamlText,
): readonly string[] {
  const errors: (readonly [offset: number, message: string])[] = [];
  const add = (offset: number, [what, fix]: Refusal, place = "", got = ""): void => {
    errors.push([
      offset,
      `line ${lineAt(offset)}: ${place}Pulumi cannot read ${what}${got}. Fix: ${fix}`,
    ]);
  };
  const layout: Layout = { scalars: [], quoted: [], flows: [], indents: new Map() };
  const columnAt = (offset: number): number => offset - text.lastIndexOf("\n", offset) - 1;
  const columns = new Map<unknown, number>();
  visit(document, {
    Node: (role, node, ancestors) => {
      const [start = 0, end = 0] = node.range ?? [];
      const collections = ancestors.filter((one) => isCollection(one));
      const isInFlow = collections.some(({ flow }) => flow);
      if (isCollection(node) && !isInFlow) {
        if (node.flow) layout.flows.push([start, end]);
        else columns.set(node, columnAt(start));
      }
      if (isScalar(node) && start < end) {
        layout.scalars.push([start, end]);
        if (node.type?.startsWith("QUOTE")) layout.quoted.push([start, end]);
        const block = collections.findLast((one) => columns.has(one));
        if (node.type === "PLAIN") layout.indents.set(end, columns.get(block) ?? -1);
      }
      if (errors.length >= maximumErrors) return;
      // Only the first two levels have rules of their own.
      const mapPath = collections.length > 2 ? ["", ""] : pathOf(ancestors.slice(0, -1), node);
      const refusal =
        (node.anchor !== undefined && !/^[\w-]+$/.test(node.anchor)
          ? ([
              "this name of an anchor",
              "use letters, digits, - and _; put a text that begins with & in quotes",
            ] as const)
          : undefined) ??
        (role === "key" ? keyRefusal(node, mapPath, text) : undefined) ??
        (isScalar(node) ? scalarRefusal(node, text, isInFlow) : undefined);
      if (refusal === undefined) return;
      const { place, got } = subjectOf(pathOf(ancestors, node), node);
      add(start, refusal, place, got);
    },
  });
  const start = document.contents?.range?.[0] ?? text.length;
  for (const found of [
    characterRefusal(text, layout),
    tabRefusal(text, layout),
    directiveRefusal(text, start),
  ]) {
    if (found !== undefined) add(...found);
  }
  return errors.sort(([one], [other]) => one - other).map(([, message]) => message);
}
