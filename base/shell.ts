/** A text in single quotes, which the shell reads as one word. */
export const shellQuote = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`;

/** A word of a printed command, quoted for the shell if necessary. */
export const shellWord = (text: string): string =>
  /^[\w./:@%+=,-]+$/.test(text) ? text : shellQuote(text);
