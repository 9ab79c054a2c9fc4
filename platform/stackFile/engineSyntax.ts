import { isCollection, isScalar, type Node, type Scalar, visit } from "yaml";
import { labelOf } from "./configSize";
import { formatValue } from "../../config/problems/problem";
import { holdsAppSecrets } from "../../config/names/coreSecrets";
import { shortKey } from "../../config/file/configKeys";
import { keyProblem } from "./unquotedValues";
import { maximumErrors, type Path, pathOf, type YamlText } from "../../config/file/yamlText";

/*
 * Valid YAML 1.2 that the engine's parser, gopkg.in/yaml.v3, splits differently, or that the engine rejects only after
 * it has parsed the file. `checkWithEngine` finds neither. tests/engine/stackSyntax.test.ts gives each form to the engine.
 */

/** What the engine cannot read, and the fix. */
type Refusal = readonly [what: string, fix: string];

type Span = readonly [start: number, end: number];

const inQuotes = "put the text in quotes";

/** A character that the engine escapes, or a space at the end of a line. */
const needsQuotes = /[^\t\n -~\u00a0-\ud7ff\ue000-\ufefe\uff00-\ufffd]| ([\n\u2028\u2029]|$)/;

const infinityOrNan = /^([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$/;
const colonBeforeFlowIndicator = /^:[,[\]{}]/;

/** `<name>`, `<namespace>:<name>` or `<namespace>:config:<name>`. */
const configKey = /^[^:]*(:(config:)?[^:]*)?$/;

const anchorName = /^[\w-]+$/;

/** The characters that only YAML 1.1 takes for line ends. */
const oldLineEnds = /[\u0085\u2028\u2029]/g;

/**
 * The engine writes all values as YAML and reads them again. It writes a text of several lines as a block,
 * unless it has a character to escape or a line that ends with a space.
 */
export const isRewrittenAsBlock = (text: string): boolean =>
  text.includes("\n") && !needsQuotes.test(text);

/** The name of a tag of YAML itself, such as `str`. */
export const coreTag = ({ tag }: Node): string | undefined =>
  /^tag:yaml\.org,2002:(str|binary|bool|float|int|null|timestamp|map|seq|merge)$/.exec(
    tag ?? "",
  )?.[1];

function spanOf({ range }: Node): Span {
  const [start = 0, end = 0] = range ?? [];
  return [start, end];
}

/** In `[!a, b]`, the engine takes the comma for a part of the tag. */
function flowTagRefusal(scalar: Scalar, text: string): Refusal | undefined {
  const [start, end] = spanOf(scalar);
  const touchesNextToken = start === end && !/\s/.test(text.slice(start - 1, start + 1));
  if (scalar.tag === undefined || !touchesNextToken) return undefined;
  return ["an unquoted text that begins with !", inQuotes];
}

function leadingTabRefusal({ source = "" }: Scalar): Refusal | undefined {
  if (!source.startsWith("\t") || !isRewrittenAsBlock(source)) return undefined;
  return [
    "a text of several lines that begins with a tab",
    "remove the tab, or move the text to a file beside the stack file (docs/reference/stack-file.md)",
  ];
}

/** An unquoted text inside {…} or […]. @param after the characters that follow it */
function flowRefusal(source: string, after: string): Refusal | undefined {
  if (source.startsWith("?")) return ["an unquoted ? inside {…} or […]", inQuotes];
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
  const ofTag = isInFlow ? flowTagRefusal(scalar, text) : undefined;
  return ofTag ?? leadingTabRefusal(scalar) ?? plainRefusal(scalar, text, isInFlow);
}

function isTextKey({ type, value, source = "" }: Scalar): boolean {
  if (type !== "PLAIN" || source === "<<") return true;
  return typeof value === "string" && keyProblem(source) === undefined;
}

/** @param mapPath undefined for a map below the first two levels, which alone have rules of their own */
function keyRefusal(key: Scalar, mapPath: Path | undefined): Refusal | undefined {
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

/** The engine reads `&a:b c` as the anchor `a` of the text `:b c`. */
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
  if (!isScalar(node)) return anchorRefusal(node);
  const ofKey = isKey ? keyRefusal(node, mapPathOf(visited)) : undefined;
  return anchorRefusal(node) ?? ofKey ?? scalarRefusal(node, text, isInFlow);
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
function isHarmlessLineEnd(around: string, scalar: Scalar | undefined): boolean {
  if (scalar === undefined) return /[\u0085\u2028\u2029][\r\n]$/.test(around);
  return scalar.type?.startsWith("QUOTE") === true && /^\S[\u2028\u2029]\S$/.test(around);
}

/** The first character that only the engine takes for a line end. */
function lineEndRefusal(text: string, nodes: readonly Visited[]): Found | undefined {
  const scalars = nodes
    .map(({ node }) => node)
    .filter((node) => isScalar(node))
    .values();
  let next = scalars.next().value;
  for (const { 0: character, index: offset } of text.matchAll(oldLineEnds)) {
    while (next !== undefined && spanOf(next)[1] <= offset) next = scalars.next().value;
    const scalar = next !== undefined && spanOf(next)[0] <= offset ? next : undefined;
    if (isHarmlessLineEnd(text.slice(Math.max(0, offset - 1), offset + 2), scalar)) continue;
    const code = character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
    const fix = `remove it, or write \\u${code} in double quotes`;
    return { offset, refusal: [`the invisible character U+${code}`, fix] };
  }
  return undefined;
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

/** Errors with line and fix for a text that our parser accepts, and that the engine would misread or reject late. */
export function engineSyntaxErrors(text: string, yaml: YamlText): readonly string[] {
  const nodes = nodesOf(yaml);
  const refusals = [...nodeRefusals(nodes, text), lineEndRefusal(text, nodes)];
  return refusals
    .filter((found) => found !== undefined)
    .sort((left, right) => left.offset - right.offset)
    .map((found) => errorText(found, yaml.lineAt(found.offset)));
}
