import {
  type Document,
  type ErrorCode,
  isAlias,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  type Range,
  visit,
  type YAMLMap,
} from "yaml";
import { parseWithinLimits } from "./yamlLimits";

export type Path = readonly PropertyKey[];

/** Of one kind in one message. */
export const maximumErrors = 20;

/** A key that a map has twice. */
interface DuplicateKey {
  readonly path: Path;
  readonly message: string;
  readonly fix: string;
  readonly line: number;
}

/** A YAML document with the lines of its values. */
export interface YamlText {
  readonly document: Document;
  /** Syntax errors with line and fix. A document with errors has no value. */
  readonly errors: readonly string[];
  readonly duplicates: readonly DuplicateKey[];
  /** The node of a value, also behind aliases and merge keys. */
  readonly nodeAt: (path: Path) => unknown;
  /** Offsets of the last key of a path in the text. */
  readonly keyRange: (path: Path) => Range | undefined;
  readonly lineOfNode: (node: Node) => number;
  readonly lineAt: (offset: number) => number;
  /** Line of a value. For a missing value, the line of its parent; undefined for a missing top-level key. */
  readonly lineOf: (path: Path) => number | undefined;
}

/** Keys and indices from the root of the document to a node. */
export function pathOf(ancestors: readonly (Document | Node | Pair)[], node: Node): Path {
  return ancestors.flatMap((ancestor, index): Path => {
    if (isSeq(ancestor)) return [ancestor.items.indexOf(ancestors[index + 1] ?? node)];
    return isPair(ancestor) && isScalar(ancestor.key) ? [String(ancestor.key.value)] : [];
  });
}

const indentation =
  "unexpected indentation or colon. Fix: align the keys of a map, write a space after each key's colon, and quote texts that contain ': '";

const syntaxErrors: Readonly<Partial<Record<ErrorCode, string>>> = {
  BAD_ALIAS: "a text begins with * or &. Fix: put it in quotes",
  BAD_DQ_ESCAPE: "a backslash in double quotes. Fix: use single quotes",
  BAD_SCALAR_START: "a text begins with a reserved character. Fix: put it in quotes",
  BLOCK_AS_IMPLICIT_KEY: indentation,
  MULTILINE_IMPLICIT_KEY: indentation,
  MULTIPLE_DOCS: "a second document begins. Fix: remove the line with ---",
  TAB_AS_INDENT: "a tab in the indentation. Fix: indent with spaces",
};

/** Offsets of no-break spaces where YAML needs a space. It treats them as text. */
function noBreakSpaces(text: string, document: Document): readonly number[] {
  if (!text.includes("\u00a0")) return [];
  const texts: (readonly [number, number, number])[] = [];
  visit(document, {
    Scalar: (_, { type, range }) => {
      if (type !== "PLAIN" && range) texts.push(range);
    },
  });
  return [
    ...text.matchAll(
      /^[ -]*([^\s#]+: *)?\u00a0|^[^#\n]*([,{[] *(\w+: *)?\u00a0|\u00a0 *(?=#|$))/gm,
    ),
  ]
    .map((match) => match.index + match[0].lastIndexOf("\u00a0"))
    .filter((offset) => !texts.some(([start, end]) => start <= offset && offset < end));
}

const pairsByKey = new WeakMap<YAMLMap, ReadonlyMap<unknown, Pair>>();

/** The pair of a key in a map, or in the maps that it merges. Of duplicate keys, the last one counts. */
function pairOf(document: Document, node: unknown, key: PropertyKey): Pair | undefined {
  if (isAlias(node)) return pairOf(document, node.resolve(document), key);
  if (isSeq(node)) return node.items.map((item) => pairOf(document, item, key)).find(Boolean);
  if (!isMap(node)) return undefined;
  const pairs =
    pairsByKey.get(node) ??
    new Map(node.items.map((pair) => [isScalar(pair.key) && pair.key.source, pair]));
  pairsByKey.set(node, pairs);
  return pairs.get(String(key)) ?? pairOf(document, pairs.get("<<")?.value, key);
}

/** The keys and values on the way to a path, as far as it exists. A list entry is its own key. */
function stepsTo(document: Document, path: Path): readonly Pick<Pair, "key" | "value">[] {
  const steps = [];
  let node: unknown = document.contents;
  for (const name of path) {
    const entry = isSeq(node) ? node.items[Number(name)] : undefined;
    const step = isSeq(node) ? { key: entry, value: entry } : pairOf(document, node, name);
    if (step?.key === undefined) break;
    node = isAlias(step.value) ? step.value.resolve(document) : step.value;
    steps.push({ key: step.key, value: node });
  }
  return steps;
}

/** The error of a merge key whose value is neither a map nor a list of maps. */
function mergeError(document: Document, { key, value }: Pair): string | undefined {
  if (!isScalar(key) || key.source !== "<<") return undefined;
  const resolved = (node: unknown): unknown => (isAlias(node) ? node.resolve(document) : node);
  const sources = isSeq(value) ? value.items : [value];
  // An alias without an anchor has its own error.
  const wrong = sources.find(
    (source) => resolved(source) !== undefined && !isMap(resolved(source)),
  );
  if (wrong === undefined) return undefined;
  const name = isScalar(wrong) ? /^&?([\w-]+)$/.exec(wrong.source ?? "")?.[1] : undefined;
  return name === undefined
    ? "<< expects an alias of a map. Fix: write <<: *name, with &name before the map to merge"
    : `<< expects an alias of a map, got ${name}. Fix: write *${name}`;
}

/** Parses a YAML file that a person wrote. */
export function parseYaml(text: string): YamlText {
  const { document, lineAt, limitError } = parseWithinLimits(text.replace(/\n---\s*$/, "\n"));
  const lineOfNode = (node: Node): number => lineAt(node.range?.[0] ?? 0);
  // Later syntax errors mostly follow from the first one.
  const errors = document.errors.slice(0, 1).map(({ code, message, pos: [start] }) => {
    if (text.startsWith("```", start)) {
      return `line ${lineAt(start)}: invalid YAML: a code fence of Markdown. Fix: remove the lines with \`\`\``;
    }
    const hasTab = /^ *\t/.test(text.split("\n")[lineAt(start) - 1] ?? "");
    const reason =
      syntaxErrors[hasTab ? "TAB_AS_INDENT" : code] ??
      `${message.replaceAll(/\s/g, " ")}. Fix: check quotes, brackets and indentation`;
    return `line ${lineAt(start)}: invalid YAML: ${reason}`;
  });
  const duplicates: DuplicateKey[] = [];
  visit(document, {
    Alias: (_, alias) => {
      if (alias.source === "" || alias.resolve(document) !== undefined) return;
      const fix = "Fix: put texts that begin with * in quotes";
      errors.push(`line ${lineOfNode(alias)}: invalid YAML: *${alias.source} is no alias. ${fix}`);
    },
    Map: (_, map, ancestors) => {
      const firstKeys = new Map<string | undefined, Node>();
      for (const pair of map.items) {
        const { key } = pair;
        if (!isScalar(key)) continue;
        const error = mergeError(document, pair);
        if (error !== undefined) errors.push(`line ${lineOfNode(key)}: invalid YAML: ${error}`);
        const first = firstKeys.get(key.source) ?? key;
        firstKeys.set(key.source, first);
        if (first === key) continue;
        duplicates.push({
          path: [...pathOf(ancestors, map), key.source ?? ""],
          message: `is set twice, also in line ${lineOfNode(first)}`,
          fix: `move what you need to line ${lineOfNode(first)}, then remove this key`,
          line: lineOfNode(key),
        });
      }
    },
  });
  const spaces = noBreakSpaces(text, document).map(
    (offset) => `line ${lineAt(offset)} contains a no-break space. Fix: replace it by a space`,
  );
  return {
    document,
    duplicates: duplicates.slice(0, maximumErrors),
    lineOfNode,
    lineAt,
    errors:
      limitError === undefined
        ? (spaces.length > 0 ? spaces : errors).slice(0, maximumErrors)
        : [limitError],
    nodeAt: (path) => stepsTo(document, path)[path.length - 1]?.value,
    keyRange: (path) => {
      const key = stepsTo(document, path)[path.length - 1]?.key;
      return (isScalar(key) ? key.range : undefined) ?? undefined;
    },
    lineOf: (path) => {
      const node = path.length === 0 ? document.contents : stepsTo(document, path).at(-1)?.key;
      return isNode(node) ? lineOfNode(node) : undefined;
    },
  };
}
