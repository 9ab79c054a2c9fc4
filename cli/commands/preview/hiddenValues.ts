import { isRecord } from "../../../base/values";
import { isAmbiguous, masked, piecesOf } from "../../../config/problems/masking";

const hiddenKey = /^(env|files|(hybrid:)?helmValues)$/;
const mask = "[hidden]";

/** The value in a problem of such a key. It can be truncated. */
const foundValue =
  /(?<=\b(?:env|files|helmValues)\b.*, got )(?:.*…|"(?:\\.|[^"\\])*"|[[{].*[\]}]|\d+)/;

/**
 * Returns a function that removes the values of `env`, `files` and `helmValues` from a message, which the engine
 * passes on only as text. Of another program's message, it also removes each quoted value.
 *
 * @param hasEncrypted whether a setting is encrypted. Any quoted value can then be that one
 */
export function valueHider(
  sections: unknown,
  hasEncrypted: boolean,
): (message: string, isForeign?: boolean) => string {
  const [hidden, others] = [new Set<string>(), new Set<string>()];
  const collect = (value: unknown, to: Set<string>): void => {
    if (Array.isArray(value) || isRecord(value)) {
      for (const [key, child] of Object.entries(value))
        collect(child, hiddenKey.test(key) ? hidden : to);
    } else if (typeof value === "string" || typeof value === "number") {
      for (const line of String(value).split("\n")) to.add(line.trim());
    }
  };
  collect(sections, others);
  // The name of an application stays, although a variable repeats it.
  const values = [...hidden].filter((value) => !others.has(value));
  const quoted = [...values, ...values.flatMap(piecesOf).filter((piece) => !others.has(piece))];
  return (message, isForeign = false) => {
    const anywhere = values.filter((value) => (isForeign ? value.length > 3 : !isAmbiguous(value)));
    const hidesQuoted =
      isForeign || hasEncrypted || /^\S*[.:](env|files|helmValues)\b/.test(message);
    const hideFound = (finding: string): string =>
      masked(finding.replace(foundValue, mask), mask, { anywhere, quoted }).replaceAll(
        /"(?:\\.|[^"\\])*"(:(?! ))?/g,
        (text, ofKey?: string) => (!ofKey && hidesQuoted ? mask : text),
      );
    if (isForeign) return message.split("\n").map(hideFound).join("\n");
    // The offered settings stay ready to paste.
    return message.replaceAll(
      /^(.*?)((?:\b[Ff]ix: |To allow it, ).*?|)(?=hybrid:(?:policy|hetznerVolumes): \{|$)/gm,
      (_line, finding: string, fix: string) =>
        hideFound(finding) +
        (hidesQuoted && fix.startsWith("fix") ? hideFound(fix) : masked(fix, mask, { anywhere })),
    );
  };
}
