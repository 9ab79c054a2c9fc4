import { isMap, isNode, isScalar, isSeq, LineCounter, parseDocument, type YAMLMap } from "yaml";
import type { Document, Pair, YAMLSeq } from "yaml";
import { parsePath } from "../../../../config/problems/problem";

export type Keys = readonly (string | number)[];

/** A key or a list entry of the file. */
interface Place {
  readonly keys: Keys;
  readonly line: number;
  readonly parent: YAMLMap | YAMLSeq;
  readonly index: number;
}

const startsWith = (keys: Keys, start: Keys): boolean =>
  start.every((key, index) => key === keys[index]);

/** The keys of a setting in a stack file. */
export const keysOf = (path: string): Keys => [
  "config",
  ...parsePath(`hybrid:${path.replace(/^hybrid:/, "")}`),
];

/** Edits a YAML file as its owner would, starting at the line that a fix names. */
export class Editor {
  public readonly document: Document;
  readonly #places: readonly Place[];
  readonly #line: number;

  public constructor(text: string, line: number) {
    const lineCounter = new LineCounter();
    this.document = parseDocument(text, { lineCounter, uniqueKeys: false });
    const placesIn = (parent: unknown, above: Keys): Place[] =>
      (isMap(parent) || isSeq(parent) ? parent.items : []).flatMap((item, index) => {
        const { key, value } = isMap(parent) ? (item as Pair) : { key: item, value: item };
        const keys = [...above, isMap(parent) ? String(key) : index];
        const start = lineCounter.linePos(isNode(key) ? (key.range?.[0] ?? 0) : 0);
        const place = { keys, line: start.line, parent: parent as YAMLSeq, index };
        return [place, ...placesIn(value, keys)];
      });
    this.#places = placesIn(this.document.contents, []);
    this.#line = line;
  }

  /** The innermost key or entry in the line. */
  public get cursor(): Place {
    const place = this.#places.findLast(({ line }) => line === this.#line);
    if (place === undefined) throw new Error(`line ${this.#line} has no key`);
    return place;
  }

  /** The keys of a setting. Fails unless it is in the line, or is missing and belongs below the line. */
  public here(path: string): Keys {
    const keys = keysOf(path);
    const way = this.#places.filter((place) => startsWith(keys, place.keys));
    const exists = way.at(-1)?.keys.length === keys.length;
    expect(way.slice(exists ? -1 : 0).map(({ line }) => line)).toContain(this.#line);
    return keys;
  }

  public get(keys: Keys): unknown {
    const value = this.document.getIn(keys);
    return isNode(value) ? value.toJSON() : value;
  }

  public set(keys: Keys, yaml: string): this {
    this.document.setIn(keys, parseDocument(yaml).contents);
    return this;
  }

  public append(keys: Keys, ...values: readonly unknown[]): this {
    this.set(keys, JSON.stringify([...((this.get(keys) ?? []) as unknown[]), ...values]));
    return this;
  }

  public shorten(keys: Keys, length: number): this {
    (this.document.getIn(keys) as YAMLSeq).items.splice(length);
    return this;
  }

  public remove(keys?: Keys): this {
    if (keys === undefined) this.cursor.parent.items.splice(this.cursor.index, 1);
    else expect(this.document.deleteIn(keys)).toBe(true);
    return this;
  }

  public rename(name: string): this {
    const { parent, index } = this.cursor;
    expect(parent.has(name)).toBe(false);
    const { key } = parent.items[index] as Pair;
    if (isScalar(key)) key.value = name;
    return this;
  }
}
