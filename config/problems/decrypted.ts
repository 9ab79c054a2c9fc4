import { masked, piecesOf } from "./masking";

export const secretMask = "[secret]";

/** Of the process, and not of a run: a value stays secret in every later message. */
const [paths, values] = [new Set<string>(), new Set<string>()];

/** Keeps the value of an encrypted setting out of all messages. */
export function noteDecrypted(path: string, value: string): void {
  paths.add(path);
  for (const text of [value, ...value.split("\n")]) values.add(text.trim());
  // Only in the quotes of `formatValue`, because our own advice can name the same tag.
  if (!/\s/.test(value))
    for (const piece of piecesOf(value)) if (piece !== value) values.add(`"${piece}"`);
}

export const isDecrypted = (path: string): boolean => paths.has(path);

export const withoutDecrypted = (text: string): string =>
  values.size === 0
    ? text
    : masked(text, secretMask, {
        anywhere: [...values].filter((value) => value.length > 3),
        quoted: [...values],
      });
