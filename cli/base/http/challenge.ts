/** A way to authenticate that a server offers in `WWW-Authenticate`. */
export interface Challenge {
  /** In lower case, as the names of the parameters. */
  readonly scheme: string;
  readonly parameters: ReadonlyMap<string, string>;
}

/** A scheme, or a parameter with its quoted or bare value. */
const part = /([\w-]+)(?:\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,]*)))?/g;

/** The challenges of a response. `fetch` joins several headers with commas. */
export function challengesIn(headers: Headers): readonly Challenge[] {
  const challenges: { scheme: string; parameters: Map<string, string> }[] = [];
  for (const [, word = "", quoted, bare] of (headers.get("www-authenticate") ?? "").matchAll(
    part,
  )) {
    const name = word.toLowerCase();
    const value = quoted?.replaceAll(/\\(.)/g, "$1") ?? bare;
    if (value === undefined) challenges.push({ scheme: name, parameters: new Map() });
    else challenges.at(-1)?.parameters.set(name, value);
  }
  return challenges;
}
