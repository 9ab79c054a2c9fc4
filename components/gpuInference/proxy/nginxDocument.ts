/** A directive of an nginx configuration file. */
export interface Directive {
  /** Name and arguments. */
  readonly words: readonly [string, ...string[]];
  /** Nested directives. */
  readonly block?: readonly Directive[];
}

/** A directive without a block. */
export const directive = (...words: readonly [string, ...string[]]): Directive => ({ words });

/** A directive with a block. */
export const block = (
  words: readonly [string, ...string[]],
  inner: readonly Directive[],
): Directive => ({ words, block: inner });

const isPlain = (word: string): boolean => /^[^\s;{}"'\\#]+$/.test(word);

/**
 * Quotes a word if necessary. nginx still replaces variables in quoted words.
 *
 * @throws RangeError for control characters other than line breaks
 */
function quote(word: string): string {
  if (isPlain(word)) return word;
  const text = word.replaceAll(/["\\]/g, String.raw`\$&`).replaceAll("\n", String.raw`\n`);
  if (/\p{Cc}/u.test(text))
    throw new RangeError(`expected text without control characters, got ${JSON.stringify(word)}`);
  return `"${text}"`;
}

function lines({ words, block: inner }: Directive): readonly string[] {
  const head = words.map(quote).join(" ");
  if (inner === undefined) return [`${head};`];
  return [`${head} {`, ...inner.flatMap(lines).map((line) => `  ${line}`), "}"];
}

/** Serializes a configuration file. */
export const nginxText = (document: readonly Directive[]): string =>
  `${document.flatMap(lines).join("\n")}\n`;
