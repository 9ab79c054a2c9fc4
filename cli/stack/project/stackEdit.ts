import {
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type Pair,
  stringify,
  type YAMLSeq,
} from "yaml";
import { fullKey } from "../../../config/file/configKeys";
import { parseStackFile } from "../../../platform/stackFile/stackText";
import type { ParsedStackFile } from "../../../platform/stackFile/parsedStackFile";
import { isRecord, valueAt, valueAtPath } from "../../../base/values";
import { parseYaml, type Path } from "../../../config/file/yamlText";
import { features } from "../../../platform/features";

/* Adds lines to the text of a stack file. A YAML library would format the owner's lines anew. */

const columnOf = (text: string, offset: number): number =>
  offset - text.lastIndexOf("\n", offset - 1) - 1;

/** The end of the line with the last character of a value. */
function lineEnd(text: string, end: number): number {
  const last = text.slice(0, end).trimEnd().length;
  return last + text.slice(last).search(/\n|$/);
}

/** Where a line is added to a block. A text in block style may end with empty lines, which belong to it. */
const blockEnd = (text: string, end: number): number =>
  text[end - 1] === "\n" ? end - 1 : lineEnd(text, end);

const pairOf = (map: unknown, name: string): Pair | undefined =>
  isMap(map)
    ? map.items.find(({ key }) => isScalar(key) && fullKey(String(key.value)) === fullKey(name))
    : undefined;

const rangeOf = (node: unknown): readonly [number, number, number] =>
  (isNode(node) ? node.range : undefined) ?? [0, 0, 0];

/** A list in brackets as the lines of a block, with the comments between its entries. */
function asBlock(text: string, list: YAMLSeq): readonly string[] {
  const comments = (from: number, to: number): string[] => text.slice(from, to).match(/#.*/g) ?? [];
  let [position] = rangeOf(list);
  const lines = list.items.flatMap((item) => {
    const [start, end] = rangeOf(item);
    const [first, ...others] = text.slice(start, end).split("\n");
    const before = comments(position, start);
    position = end;
    return [...before, `- ${first ?? ""}`, ...indentedLines(others, 2)];
  });
  return [...lines, ...comments(position, rangeOf(list)[1])];
}

/** @param gap the lines between the last entry and the new ones */
function withEntries(
  text: string,
  { key, value }: Pair,
  lines: readonly string[],
  column: number,
  gap: readonly string[] = [""],
): string {
  const [start, end] = rangeOf(value);
  const block = (added: readonly string[], spaces: number): string =>
    ["", ...indentedLines(added, spaces)].join("\n");
  if (isCollection(value) && value.flow !== true) {
    const at = blockEnd(text, end);
    return text.slice(0, at) + block([...gap, ...lines], columnOf(text, start)) + text.slice(at);
  }
  const kept = isSeq(value) ? asBlock(text, value) : [];
  const at = lineEnd(text, start === end ? rangeOf(key)[1] : end);
  const head =
    start === end ? text.slice(0, at) : text.slice(0, start).trimEnd() + text.slice(end, at);
  return head + block([...kept, ...lines], column + 2) + text.slice(at);
}

/** @throws Error if the text is too large for Pulumi */
function configOf(text: string): object {
  return parseYaml(text).errors.length > 0 ? {} : parseStackFile(text, features).config;
}

const canonical = (config: object): string =>
  JSON.stringify(config, (_, value: unknown) =>
    isRecord(value)
      ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => a.localeCompare(b)))
      : value,
  );

/** An edited text with the line ends of the written one; undefined unless it has the expected settings. */
function verified(written: string, edited: string, expected: object): string | undefined {
  const result = written.includes("\r\n") ? edited.replaceAll("\n", "\r\n") : edited;
  return canonical(configOf(result)) === canonical(expected) ? result : undefined;
}

export interface Additions {
  /** The entries as the engine must read them. */
  readonly entries: readonly unknown[];
  /** The same as a list without indentation, with comments. */
  readonly lines: readonly string[];
  /** Encrypted values by their full key. */
  readonly secrets: ReadonlyMap<string, string>;
}

/** @returns undefined if the file has a form in which the additions would change something else */
export function withAdditions(
  file: ParsedStackFile,
  { entries, lines, secrets }: Additions,
): string | undefined {
  const { text, yaml } = parseStackFile(file.text.replaceAll("\r\n", "\n"), features);
  const config = yaml.nodeAt(["config"]);
  if (!isMap(config) || config.flow === true) return undefined;
  const [start, end] = rangeOf(config);
  const column = columnOf(text, start);
  const apps = pairOf(config, "apps");
  const appended = [
    ...(apps === undefined ? [`${fullKey("apps")}:`, ...indentedLines(lines, 2)] : []),
    ...[...secrets].flatMap(([key, secure]) => [`${key}:`, `  secure: ${secure}`]),
  ];
  const at = blockEnd(text, end);
  const longer =
    text.slice(0, at) + ["", ...indentedLines(appended, column)].join("\n") + text.slice(at);
  const edited = apps === undefined ? longer : withEntries(longer, apps, lines, column);

  const old = file.config[fullKey("apps")] ?? [];
  const expected = {
    ...file.config,
    [fullKey("apps")]: [old, entries].flat(),
    ...Object.fromEntries([...secrets].map(([key, secure]) => [key, { secure }])),
  };
  return verified(file.text, edited, expected);
}

/** @param line a value in YAML */
function withListLine(file: ParsedStackFile, section: string, list: string, line: string): string {
  const { text, yaml } = file;
  const outer = pairOf(yaml.nodeAt(["config"]), section);
  if (outer === undefined) return text;
  const map = outer.value;
  const pair = pairOf(map, list);
  const inserted = (at: number, part: string): string => text.slice(0, at) + part + text.slice(at);
  const keyColumn = ({ key }: Pair): number => columnOf(text, rangeOf(key)[0]);
  const block = [`${list}:`, `  - ${line}`];
  if (!isMap(map) || map.items.length === 0)
    return withEntries(text, outer, block, keyColumn(outer));
  const [start, end] = rangeOf(map);
  if (map.flow !== true) {
    return pair === undefined
      ? inserted(
          lineEnd(text, end),
          ["", ...indentedLines(block, columnOf(text, start))].join("\n"),
        )
      : withEntries(text, pair, [`- ${line}`], keyColumn(pair), []);
  }
  if (pair === undefined)
    return inserted(rangeOf(map.items.at(-1)?.value)[1], `, ${list}: [${line}]`);
  const last = isSeq(pair.value) ? pair.value.items.at(-1) : undefined;
  return last === undefined
    ? inserted(rangeOf(pair.value)[0] + 1, line)
    : inserted(rangeOf(last)[1], `, ${line}`);
}

/**
 * Adds an entry to a list of a section.
 *
 * @returns undefined if the file has a form in which that would change something else
 */
export function withListEntry(
  text: string,
  section: string,
  list: string,
  entry: Readonly<Record<string, string | undefined>>,
): string | undefined {
  const file = parseStackFile(text.replaceAll("\r\n", "\n"), features);
  const fields = Object.entries(entry).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
  const edited = withListLine(file, section, list, `{ ${fields.join(", ")} }`);
  const old = file.config[fullKey(section)] ?? {};
  const entries = [valueAt(old, list) ?? [], entry].flat();
  const expected = { ...file.config, [fullKey(section)]: { ...old, [list]: entries } };
  return verified(text, edited, expected);
}

/**
 * Adds an entry to `hybrid:nodes`, or replaces one.
 *
 * @param index -1 for a new one
 * @param lines the entry as a list without indentation
 * @returns undefined if the file has a form in which that would change something else
 */
export function withNode(
  written: string,
  index: number,
  entry: object,
  lines: readonly string[],
): string | undefined {
  const { text, yaml, config } = parseStackFile(written.replaceAll("\r\n", "\n"), features);
  const pair = pairOf(yaml.nodeAt(["config"]), "nodes");
  if (!pair) return undefined;
  const old = isSeq(pair.value) ? pair.value.items[index] : undefined;
  const [start, end] = rangeOf(old);
  const block = indentedLines(
    lines.map((line) => line.slice(2)),
    columnOf(text, start),
  )
    .join("\n")
    .trimStart();
  const edited = isMap(old)
    ? text.slice(0, start) +
      (isSeq(pair.value) && pair.value.flow ? JSON.stringify(entry) : block) +
      text.slice(text.slice(0, end).trimEnd().length)
    : withEntries(text, pair, lines, columnOf(text, rangeOf(pair.key)[0]), []);
  const nodes = [config[fullKey("nodes")] ?? []].flat();
  const expected = {
    ...config,
    [fullKey("nodes")]: index < 0 ? [...nodes, entry] : nodes.with(index, entry),
  };
  return verified(written, edited, expected);
}

/**
 * Adds keys to a section, which may be absent.
 *
 * @returns undefined if the file has a form in which that would change something else
 */
export function withKeys(written: string, section: string, added: object): string | undefined {
  const { text, yaml, config } = parseStackFile(written.replaceAll("\r\n", "\n"), features);
  const [sections, name] = [yaml.nodeAt(["config"]), fullKey(section)];
  if (!isMap(sections) || sections.flow === true) return undefined;
  const [column, at] = [columnOf(text, rangeOf(sections)[0]), blockEnd(text, rangeOf(sections)[1])];
  const heading = pairOf(sections, section) ? "" : `\n${" ".repeat(column)}${name}:`;
  const longer = text.slice(0, at) + heading + text.slice(at);
  const pair = pairOf(parseStackFile(longer, features).yaml.nodeAt(["config"]), section);
  const lines = stringify(added).trimEnd().split("\n");
  const expected = { ...config, [name]: { ...(config[name] as object), ...added } };
  return pair && verified(written, withEntries(longer, pair, lines, column, []), expected);
}

/** @returns the text unchanged if the key is in no map */
function withValue(text: string, keys: Path, value: string): string {
  const { yaml, documentPath } = parseStackFile(text, features);
  const [node, map] = [keys, keys.slice(0, -1)].map((path) => yaml.nodeAt(documentPath(path)));
  if (isScalar(node)) {
    const [start, end] = rangeOf(node);
    // A plain version could be read as a number.
    const quote = /^["']/.exec(text.slice(start))?.[0] ?? (value.includes(":") ? "" : '"');
    return text.slice(0, start) + quote + value + quote + text.slice(end);
  }
  const first = isMap(map) ? map.items.find((pair) => isScalar(pair.value)) : undefined;
  if (!isMap(map) || first === undefined) return text;
  const pair = `${String(keys.at(-1))}: "${value}"`;
  const [, end] = rangeOf(first.value);
  const [at, added] = map.flow
    ? [end, `, ${pair}`]
    : [lineEnd(text, end), `\n${" ".repeat(columnOf(text, rangeOf(first.key)[0]))}${pair}`];
  return text.slice(0, at) + added + text.slice(at);
}

/**
 * Sets keys to texts that need no escapes, such as versions and images.
 *
 * @returns undefined if the file has a form in which that would change something else
 */
export function withValues(
  text: string,
  values: readonly (readonly [keys: Path, value: string])[],
): string | undefined {
  const original = text.replaceAll("\r\n", "\n");
  // A copy by JSON shares no value among aliases.
  const expected = JSON.parse(JSON.stringify(configOf(original))) as object;
  for (const [[section = "", ...keys], value] of values) {
    const map = valueAtPath(expected, [fullKey(String(section)), ...keys.slice(0, -1)]);
    if (!isRecord(map)) return undefined;
    Object.assign(map, { [String(keys.at(-1))]: value });
  }
  const edited = values.reduce((last, [keys, value]) => withValue(last, keys, value), original);
  return verified(text, edited, expected);
}

export function indentedLines(lines: readonly string[], spaces: number): readonly string[] {
  return lines.map((line) => line && " ".repeat(spaces) + line);
}
