/** A value as `formatValue` prints it, whole or truncated. */
const quotedValue = /("(?:\\.|[^"\\…])*["…])/;

/** Resolves the references of a check to what it cannot know, such as a line or the stack. Quoted values stay. */
export const withReferences = (
  text: string,
  reference: string | RegExp,
  resolve: (found: string, group: string) => string,
): string =>
  text
    .split(quotedValue)
    .map((part, index) => (index % 2 === 0 ? part.replaceAll(reference, resolve) : part))
    .join("");
