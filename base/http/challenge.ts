import { z } from "zod";

/** A way to authenticate that a server offers in `WWW-Authenticate`. */
export interface Challenge {
  /** In lower case, as the names of the parameters. */
  readonly scheme: string;
  readonly parameters: ReadonlyMap<string, string>;
}

/** A scheme, or a parameter with its quoted or bare value. */
const part = /([\w-]+)(?:\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,]*)))?/g;

/** The challenges of a response. Node joins several headers with commas. */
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

/** Where a challenge sends a client for its token. @param defaultScope for a challenge that names none */
export function tokenUrl({ parameters }: Challenge, defaultScope: string): URL {
  const url = URL.parse(parameters.get("realm") ?? "");
  if (url === null) throw new Error("it names no token service");
  const service = parameters.get("service");
  if (service) url.searchParams.append("service", service);
  for (const scope of parameters.get("scope")?.match(/\S+/g) ?? [defaultScope])
    url.searchParams.append("scope", scope);
  return url;
}

const tokenSchema = z.object({ token: z.string().nullish(), access_token: z.string().nullish() });

/** The token in the answer of a token service. */
export function parseToken(text: string): string {
  try {
    const answer = tokenSchema.parse(JSON.parse(text));
    return z
      .string()
      .regex(/^[ -~]+$/)
      .parse([answer.access_token, answer.token].find(Boolean));
  } catch {
    // The message of the parser would quote the token.
    throw new Error("its token service returned no token");
  }
}
