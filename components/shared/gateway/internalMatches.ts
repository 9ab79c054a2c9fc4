/*
 * The Gateway passes a path on as the visitor has written it, and applications decode it, merge its slashes or ignore
 * its case. So a prefix does not close a path.
 */

const slashes = "(/|%2f)+";

/** No client encodes a letter or a digit, or sends a segment `.` or `..`. */
const disguises = [
  ".*%(3[0-9]|[46][1-9a-f]|[57][0-9a]).*",
  String.raw`.*(/|%2f)(\.|%2e)+([/;]|%2f).*`,
];

function spellingsOf(character: string): string {
  if (character === "/") return slashes;
  if (/[a-z\d]/i.test(character)) return character;
  const encoded = Buffer.from(character).toString("hex").replaceAll(/../g, "%$&");
  return /[!-~]/.test(character) ? `(\\${character}|${encoded})` : encoded;
}

/** Envoy rejects the routes of all host names if one expression is too large. `k` and `s` have a third case in Unicode. */
const isSmall = (parts: readonly string[]): boolean =>
  parts.join("").replaceAll(/[ks]/gi, "four").length <= 37;

/** The path and all below it. Of a long path, only the end is compared. */
function expressionOf(path: string): string {
  const parts = Array.from(path.replaceAll(/\/+/g, "/"), spellingsOf);
  const start = parts.findIndex((_, index) => isSmall(parts.slice(index)));
  return `${start > 0 ? ".*" : ""}${parts.slice(start).join("")}([/;.%].*)?`;
}

/** The matches of an HTTPRoute for each spelling of these paths. */
export const internalMatches = (paths: readonly string[]) =>
  [...disguises, ...paths.map(expressionOf)].map((expression) => ({
    path: { type: "RegularExpression", value: `(?i)${expression}` },
  }));
