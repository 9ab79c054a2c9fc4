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

/** A character that the engine escapes, or a space at the end of a line. */
const needsQuotes = /[^\t\n -~\u00a0-\ud7ff\ue000-\ufefe\uff00-\ufffd]| ([\n\u2028\u2029]|$)/;

const infinityOrNan = /^([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$/;
const colonBeforeFlowIndicator = /^:[,[\]{}]/;

/** An escape in double quotes. Only that of half a surrogate pair matches with more than two characters. */
const escapeSequence = /\\(ud[89a-f]..|U0000d[89a-f]..|.)/gis;

/** A block without an indentation indicator, whose first line with content begins with a tab. */
const blockWithLeadingTab = /^[|>][-+]?(?![-+\d]).*\r?\n( *\r?\n)* *\t/;

/** `<name>`, `<namespace>:<name>` or `<namespace>:config:<name>`. */
const configKey = /^[^:]*(:(config:)?[^:]*)?$/;

const anchorName = /^[\w-]+$/;

/** Control characters, and those that YAML 1.1 takes for line ends. */
const unreadableCharacters = /[^\t\n\r -~\u00a0-\u2027\u202a-\ufffd]/g;

/** The spaces, dashes and question marks between the start of a line and a tab. */
const indentationBeforeTab = /^ *([-?] +)*[-?]?(?=\t)/;

const commentStart = /^\s*#/;

/** The end of a document, or any directive but `%TAG` and `%YAML 1.1`. */
const unknownDirective = /^(%(?!TAG |YAML +1\.1\b)|\.\.\.)\S*/m;

/**
 * The engine writes all values as YAML and reads them again. It writes a text of several lines as a block,
 * unless it has a character to escape or a line that ends with a space.
 */
export const isRewrittenAsBlock = (text: string): boolean =>
  text.includes("\n") && !needsQuotes.test(text);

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

function spanOf({ range }: Node): Span {
  const [start = 0, end = 0] = range ?? [];
  return [start, end];
}

function tagRefusal(scalar: Scalar, text: string, isInFlow: boolean): Refusal | undefined {
  if (scalar.tag === undefined) return undefined;
  const tag = coreTag(scalar);
  const fitsTag = tag === undefined || scalarTags[tag]?.(scalar.source ?? "") !== false;
  if (!fitsTag) return [`this value as !!${tag}`, `remove !!${tag}`];

  // In `[!a, b]`, the engine takes the comma for a part of the tag.
  const [start, end] = spanOf(scalar);
  const touchesNextToken = start === end && !/\s/.test(text.slice(start - 1, start + 1));
  if (isInFlow && touchesNextToken) return ["an unquoted text that begins with !", inQuotes];
  return undefined;
}

function escapeRefusal({ type }: Scalar, written: string): Refusal | undefined {
  if (type !== "QUOTE_DOUBLE") return undefined;
  const escapes: readonly string[] = written.match(escapeSequence) ?? [];
  if (escapes.includes("\\/")) return ["the escape \\/", "write / without the backslash"];
  const surrogate = escapes.find((escape) => escape.length > 2);
  if (surrogate !== undefined) return [`the escape ${surrogate}`, "write the character itself"];
  return undefined;
}

function leadingTabRefusal({ source = "" }: Scalar, written: string): Refusal | undefined {
  const becomesSuchBlock = source.startsWith("\t") && isRewrittenAsBlock(source);
  if (!blockWithLeadingTab.test(written) && !becomesSuchBlock) return undefined;
  return [
    "a text of several lines that begins with a tab",
    "remove the tab, or move the text to a file beside the stack file (docs/reference/stack-file.md)",
  ];
}

/** An unquoted text inside {…} or […]. @param after the characters that follow it */
function flowRefusal(source: string, after: string): Refusal | undefined {
  if (source.includes("?")) return ["an unquoted ? inside {…} or […]", inQuotes];
  if (source.startsWith(":")) {
    return ["an unquoted text that begins with : inside {…} or […]", inQuotes];
  }
  if (source !== "" && colonBeforeFlowIndicator.test(after)) {
    return ["a colon without a space after it inside {…} or […]", `add a space, or ${inQuotes}`];
  }
  return undefined;
}

function plainRefusal(scalar: Scalar, text: string, isInFlow: boolean): Refusal | undefined {
  const { source = "", type, tag } = scalar;
  if (type !== "PLAIN") return undefined;
  if (tag !== undefined && !isInFlow) return undefined;
  if (infinityOrNan.test(source)) return ["a number that JSON does not have", inQuotes];
  const [, end] = spanOf(scalar);
  return isInFlow ? flowRefusal(source, text.slice(end, end + 2)) : undefined;
}

function scalarRefusal(scalar: Scalar, text: string, isInFlow: boolean): Refusal | undefined {
  const written = text.slice(...spanOf(scalar));
  return (
    tagRefusal(scalar, text, isInFlow) ??
    escapeRefusal(scalar, written) ??
    leadingTabRefusal(scalar, written) ??
    plainRefusal(scalar, text, isInFlow)
  );
}

/** Without a `?` before a key, the engine looks for its colon only in the same line, and within 1024 characters. */
function isColonTooFar([start, end]: Span, text: string): boolean {
  const [colon] = /^\s*:/.exec(text.slice(end, end + 1_024)) ?? [];
  const isExplicitKey = /\?\s+$/.test(text.slice(Math.max(0, start - 80), start));
  if (colon === undefined || isExplicitKey) return false;
  return /\n|^.{1026}/.test(text.slice(start, end) + colon);
}

function isTextKey({ type, value, source = "" }: Scalar): boolean {
  if (type !== "PLAIN" || source === "<<") return true;
  return typeof value === "string" && keyProblem(source) === undefined;
}

/** @param mapPath undefined for a map below the first two levels, which alone have rules of their own */
function keyRefusal(key: Node, mapPath: Path | undefined, text: string): Refusal | undefined {
  if (isCollection(key)) return ["a map or a list as a key", `${inQuotes}, such as "{{ name }}"`];
  if (!isScalar(key)) return undefined;
  const [start, end] = spanOf(key);
  if (start === end) return ["an empty key", "write the key before the colon"];
  if (isColonTooFar([start, end], text)) {
    return [
      "a key that does not end in its line",
      "write key and colon in one line, and check the commas",
    ];
  }
  if (mapPath?.length === 0 && !isTextKey(key)) {
    return ["a key at the top level that is no text", "put the key in quotes, or remove it"];
  }
  if (mapPath?.join() === "config" && !configKey.test(key.source ?? "")) {
    return [
      "a key with several colons",
      "write <namespace>:<name>, and the keys of a section in the lines below it",
    ];
  }
  return undefined;
}

function anchorRefusal({ anchor }: Node): Refusal | undefined {
  if (anchor === undefined || anchorName.test(anchor)) return undefined;
  return [
    "this name of an anchor",
    "use letters, digits, - and _; put a text that begins with & in quotes",
  ];
}

/** A node at its place in the document. */
interface Visited {
  readonly node: Node;
  readonly ancestors: Parameters<typeof pathOf>[0];
  readonly isKey: boolean;
  /** Whether it is inside {…} or […]. */
  readonly isInFlow: boolean;
}

/** All nodes, in the order of the text. */
function nodesOf({ document }: YamlText): readonly Visited[] {
  const nodes: Visited[] = [];
  visit(document, {
    Node: (role, node, ancestors) => {
      const isInFlow = ancestors.some((ancestor) => isCollection(ancestor) && ancestor.flow);
      nodes.push({ node, ancestors, isKey: role === "key", isInFlow });
    },
  });
  return nodes;
}

function mapPathOf({ node, ancestors }: Visited): Path | undefined {
  const depth = ancestors.filter((ancestor) => isCollection(ancestor)).length;
  return depth > 2 ? undefined : pathOf(ancestors.slice(0, -1), node);
}

function nodeRefusal(visited: Visited, text: string): Refusal | undefined {
  const { node, isKey, isInFlow } = visited;
  const ofKey = isKey ? keyRefusal(node, mapPathOf(visited), text) : undefined;
  const ofScalar = isScalar(node) ? scalarRefusal(node, text, isInFlow) : undefined;
  return anchorRefusal(node) ?? ofKey ?? ofScalar;
}

/** Where the nodes of a document are in its text. */
interface Layout {
  readonly scalars: Span[];
  readonly quoted: Span[];
  readonly flows: Span[];
  /** Indentation of the collection around each unquoted scalar, by the end of the scalar. */
  readonly indents: Map<number, number>;
}

function layoutOf(nodes: readonly Visited[], text: string): Layout {
  const layout: Layout = { scalars: [], quoted: [], flows: [], indents: new Map() };
  const columnOfBlock = new Map<unknown, number>();
  for (const { node, ancestors, isInFlow } of nodes) {
    const [start, end] = spanOf(node);
    if (isCollection(node) && !isInFlow) {
      if (node.flow) layout.flows.push([start, end]);
      else columnOfBlock.set(node, start - text.lastIndexOf("\n", start) - 1);
    }
    if (!isScalar(node) || start >= end) continue;
    layout.scalars.push([start, end]);
    if (node.type?.startsWith("QUOTE")) layout.quoted.push([start, end]);
    if (node.type === "PLAIN") {
      const block = ancestors.findLast((ancestor) => columnOfBlock.has(ancestor));
      layout.indents.set(end, columnOfBlock.get(block) ?? -1);
    }
  }
  return layout;
}

/** A binary search for the first span that ends after the offset. @param spans in the order of the text */
function contains(spans: readonly Span[], offset: number): boolean {
  let [low, high] = [0, spans.length];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const [, end = 0] = spans[middle] ?? [];
    if (end <= offset) low = middle + 1;
    else high = middle;
  }
  const span = spans[low];
  return span !== undefined && span[0] <= offset;
}

/** A refusal at its place in the text. */
interface Found {
  readonly offset: number;
  readonly refusal: Refusal;
  /** The path of the setting. */
  readonly label?: string;
  /** Its value, unless that may be a secret. */
  readonly value?: string | undefined;
}

/** A line end of YAML 1.1 is harmless inside a quoted word, and at the end of a comment. */
function isHarmlessLineEnd(text: string, offset: number, { scalars, quoted }: Layout): boolean {
  const around = text.slice(Math.max(0, offset - 1), offset + 2);
  if (contains(quoted, offset)) return /^\S[\u2028\u2029]\S$/.test(around);
  return !contains(scalars, offset) && /[\u0085\u2028\u2029][\r\n]$/.test(around);
}

/** The first character that the engine rejects, or takes for a line end. */
function characterRefusal(text: string, layout: Layout): Found | undefined {
  for (const { 0: character, index: offset } of text.matchAll(unreadableCharacters)) {
    if (isHarmlessLineEnd(text, offset, layout)) continue;
    const code = character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
    const fix = `remove it, or write \\u${code} in double quotes`;
    return { offset, refusal: [`the invisible character U+${code}`, fix] };
  }
  return undefined;
}

/** The last line that was not empty. */
interface PreviousLine {
  readonly end: number;
  readonly isComment: boolean;
}

/** Whether the engine takes a tab for indentation: at the start of a line, or after a dash. */
function isIndentedByTab(
  text: string,
  [start, end]: Span,
  previous: PreviousLine,
  { scalars, flows, indents }: Layout,
): boolean {
  const [beforeTab] = indentationBeforeTab.exec(text.slice(start, end)) ?? [];
  if (beforeTab === undefined) return false;
  const tab = start + beforeTab.length;
  if (contains(scalars, tab)) return false;

  // The engine skips white space after an unquoted text if it is indented further.
  const previousIndent = indents.get(previous.end);
  const followsUnquotedText = previousIndent !== undefined && beforeTab.trim() === "";
  if (followsUnquotedText) return beforeTab.length <= previousIndent;

  // It also skips white space inside {…} or […], and between comments.
  const isBetweenComments = previous.isComment && commentStart.test(text.slice(start, start + 512));
  return !contains(flows, tab) && !isBetweenComments;
}

/** The first line that is indented by a tab. */
function tabRefusal(text: string, layout: Layout): Found | undefined {
  let start = 0;
  let previous: PreviousLine = { end: 0, isComment: false };
  for (const line of text.split("\n")) {
    if (isIndentedByTab(text, [start, start + line.length], previous, layout)) {
      const fix = "remove it, or indent with spaces";
      return { offset: start, refusal: ["a tab in the indentation, even in an empty line", fix] };
    }
    const end = start + line.trimEnd().length;
    if (end > start) {
      previous = { end, isComment: commentStart.test(line) && !contains(layout.scalars, end - 1) };
    }
    start += line.length + 1;
  }
  return undefined;
}

/** The first line before the document that the engine rejects. */
function directiveRefusal(text: string, { document }: YamlText): Found | undefined {
  const documentStart = document.contents?.range?.[0] ?? text.length;
  const match = unknownDirective.exec(text.slice(0, documentStart));
  if (match === null) return undefined;
  return {
    offset: match.index,
    refusal: [`a line with ${match[0]} before the document`, "remove the line"],
  };
}

/** Path and value for a message. Secrets, which are no sections, are not shown. */
function subjectOf({ node, ancestors }: Visited): Pick<Found, "label" | "value"> {
  const [root, key, ...below] = pathOf(ancestors, node);
  if (root !== "config" || key === undefined) return {};
  const label = labelOf([key, ...below]);
  const isPublic = below.length > 0 && !holdsAppSecrets([shortKey(String(key)), ...below]);
  return isPublic && isScalar(node) ? { label, value: node.source } : { label };
}

function nodeRefusals(nodes: readonly Visited[], text: string): readonly Found[] {
  const found: Found[] = [];
  for (const visited of nodes) {
    if (found.length >= maximumErrors) break;
    const refusal = nodeRefusal(visited, text);
    const [offset] = spanOf(visited.node);
    if (refusal !== undefined) found.push({ offset, refusal, ...subjectOf(visited) });
  }
  return found;
}

function errorText({ refusal: [what, fix], label, value }: Found, line: number): string {
  const place = label === undefined ? "" : `${label}: `;
  const got = value ? `, got ${formatValue(value)}` : "";
  return `line ${line}: ${place}Pulumi cannot read ${what}${got}. Fix: ${fix}`;
}

/** Errors with line and fix for a text that our parser accepts, but not the engine's. */
export function engineSyntaxErrors(text: string, yaml: YamlText): readonly string[] {
  const nodes = nodesOf(yaml);
  const layout = layoutOf(nodes, text);
  const refusals = [
    ...nodeRefusals(nodes, text),
    characterRefusal(text, layout),
    tabRefusal(text, layout),
    directiveRefusal(text, yaml),
  ];
  return refusals
    .filter((found) => found !== undefined)
    .sort((left, right) => left.offset - right.offset)
    .map((found) => errorText(found, yaml.lineAt(found.offset)));
}
