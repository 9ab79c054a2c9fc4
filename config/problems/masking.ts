/** A word can also be one of the message's own, and a short text one of its counts. */
export const isAmbiguous = (value: string): boolean => /^(.{0,3}|[A-Za-z][a-z]{0,13})$/.test(value);

/** What a message can quote of a value: the tag of an image, or a field of a document. */
export const piecesOf = (value: string): readonly string[] =>
  value.split(/[\s"',{}[\]]+/).flatMap((word) => [word, ...word.split(/[:@=]/)]);

interface Hidden {
  readonly anywhere: readonly string[];
  /** Hidden only in the place of a value: in quotes, or in `key=value`. */
  readonly quoted?: readonly string[];
}

/** Puts a mask in the place of known values. */
export function masked(text: string, mask: string, { anywhere, quoted = [] }: Hidden): string {
  const anyOf = (values: readonly string[]): string => {
    const patterns = values
      .flatMap((form) => [form, JSON.stringify(form).slice(1, -1)])
      .filter((form) => /[\p{L}\d]/u.test(form) && text.includes(form))
      .toSorted((left, right) => right.length - left.length)
      .map((form) => RegExp.escape(form));
    return `(?<![a-zA-Z0-9])(?:${patterns.join("|") || "(?!)"})(?![a-zA-Z0-9])`;
  };
  const value = anyOf(quoted);
  const pattern = `${anyOf(anywhere)}|(?<=["':])${value}(?=["'])|(?<==)${value}|${value}(?==)`;
  return text.replaceAll(new RegExp(pattern, "g"), mask);
}
