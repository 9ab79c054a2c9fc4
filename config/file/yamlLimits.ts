import {
  Composer,
  CST,
  Document,
  isAlias,
  isCollection,
  isNode,
  isPair,
  isScalar,
  Lexer,
  LineCounter,
  type Node,
  Parser,
  YAMLParseError,
} from "yaml";

/** Limits of every YAML file that a person writes. They also hold with each alias replaced by its value. */
export const yamlLimits = { bytes: 1_048_576, values: 100_000, depth: 64 } as const;

/** A number with separators, independent of the locale. */
export const formatCount = (count: number): string =>
  String(count).replaceAll(/\B(?=(\d{3})+$)/g, ",");

const shorten =
  "Fix: shorten the file; a stack file can name files beside it for large texts and zones (docs/reference/stack-file.md)";

/** The error of a file that is too large to be read. */
export const sizeError = (bytes: number): string | undefined =>
  bytes > yamlLimits.bytes
    ? `expected at most 1 MiB (${formatCount(yamlLimits.bytes)} bytes), got ${formatCount(bytes)} bytes. ${shorten}`
    : undefined;

const tooDeep = `expected at most ${yamlLimits.depth} levels of maps and lists, got more. Fix: remove levels, and check that each bracket is closed`;
const tooMany = `expected at most ${formatCount(yamlLimits.values)} keys and values, got more`;

/** Ends the parsing at the first place that exceeds a limit. */
class LimitExceeded extends Error {
  public readonly offset: number;

  public constructor(message: string, offset: number) {
    super(message);
    this.offset = offset;
  }
}

const startsValue = /scalar$|^alias$|^flow-(map|seq)-start$/;

/** The syntax tree, without reading past a limit. */
function* tokensOf(text: string, lineCounter: LineCounter): Generator<CST.Token> {
  const parser = new Parser(lineCounter.addNewLine);
  lineCounter.addNewLine(0);
  let [values, separators] = [0, 0];
  for (const lexeme of new Lexer().lex(text)) {
    for (const token of parser.next(lexeme)) {
      yield token;
      if (token.type === "error") return;
    }
    // The stack also holds the document and the current scalar.
    if (parser.stack.length > yamlLimits.depth + 2) throw new LimitExceeded(tooDeep, parser.offset);
    const type = CST.tokenType(lexeme) ?? "";
    if (startsValue.test(type)) values++;
    // Each of them belongs to another value, which may be empty.
    else if (type === "comma" || type === "seq-item-ind") separators++;
    if (Math.max(values, separators) > yamlLimits.values) {
      throw new LimitExceeded(`${tooMany}. ${shorten}`, parser.offset);
    }
  }
  yield* parser.end();
}

/** The size of a node with each alias replaced by its value. */
interface Extent {
  readonly bytes: number;
  readonly values: number;
  readonly depth: number;
}

/** Measures a document without expanding it, and binds each alias to its anchor. */
function measure(document: Document): void {
  const anchors = new Map<string, Node>();
  const extents = new Map<Node, Extent>();
  const total = { bytes: 0, values: 0 };

  /** @returns the levels below the node */
  const walk = (node: unknown, level: number): number => {
    if (isPair(node)) return Math.max(walk(node.key, level), walk(node.value, level));
    if (!isNode(node)) return 0;
    const exceeded = (message: string) => new LimitExceeded(message, node.range?.[0] ?? 0);
    if (isAlias(node)) {
      const target = anchors.get(node.source);
      // The library searches the whole document for each use of an alias.
      node.resolve = () => (isAlias(target) ? undefined : target);
      if (target === undefined) return 0;
      const extent = extents.get(target);
      if (extent === undefined) {
        throw exceeded(`*${node.source} is inside its own anchor. Fix: remove this alias`);
      }
      total.bytes += extent.bytes;
      total.values += extent.values;
      const fix = `with the aliases up to *${node.source} replaced by their values. Fix: use fewer aliases, or smaller anchors`;
      if (total.values > yamlLimits.values) throw exceeded(`${tooMany} ${fix}`);
      if (total.bytes > yamlLimits.bytes) throw exceeded(`expected at most 1 MiB, got more ${fix}`);
      if (level + extent.depth > yamlLimits.depth) throw exceeded(tooDeep);
      return extent.depth;
    }
    const before = { ...total };
    if (node.anchor !== undefined) anchors.set(node.anchor, node);
    total.values++;
    if (isScalar(node)) total.bytes += Buffer.byteLength(node.source ?? "");
    let depth = 0;
    if (isCollection(node)) {
      if (level === yamlLimits.depth) throw exceeded(tooDeep);
      for (const item of node.items) depth = Math.max(depth, walk(item, level + 1));
      depth++;
    }
    if (node.anchor !== undefined) {
      const [bytes, values] = [total.bytes - before.bytes, total.values - before.values];
      extents.set(node, { bytes, values, depth });
    }
    return depth;
  };
  walk(document.contents, 0);
}

interface LimitedDocument {
  /** Empty if the text exceeds a limit. */
  readonly document: Document;
  readonly lineAt: (offset: number) => number;
  readonly limitError?: string;
}

/** Parses YAML in a time and with memory that the limits bound. */
export function parseWithinLimits(text: string): LimitedDocument {
  const lineCounter = new LineCounter();
  const lineAt = (offset: number): number => lineCounter.linePos(offset).line;
  const refused = (limitError: string) => ({ document: new Document(), lineAt, limitError });
  const tooLarge = sizeError(Buffer.byteLength(text));
  if (tooLarge !== undefined) return refused(tooLarge);
  try {
    const composer = new Composer({ merge: true, uniqueKeys: false, logLevel: "error" });
    const tokens = tokensOf(text, lineCounter);
    const [first, second] = composer.compose(tokens, true, text.length);
    const document: Document = first ?? new Document();
    if (second !== undefined) {
      const [start, end] = second.range;
      document.errors.push(new YAMLParseError([start, end], "MULTIPLE_DOCS", "two documents"));
    }
    measure(document);
    return { document, lineAt };
  } catch (error) {
    if (!(error instanceof LimitExceeded)) throw error;
    return refused(`line ${lineAt(error.offset)}: ${error.message}`);
  }
}
