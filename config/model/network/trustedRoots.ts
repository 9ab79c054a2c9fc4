import { X509Certificate } from "node:crypto";
import type { CoreSettings } from "../../sections/settings";

const begin = /-----BEGIN\s+CERTIFICATE-----/;

function parse(block: string): X509Certificate | undefined {
  const [, base64] = /^([\s\w+/=]+)-----END\s+CERTIFICATE-----/.exec(block) ?? [];
  try {
    return new X509Certificate(Buffer.from(base64 ?? "", "base64"));
  } catch {
    return undefined;
  }
}

/**
 * The certificates in a PEM text, also if YAML has joined or indented its lines. A corrupted one is
 * undefined.
 */
export const certificatesIn = (text: string): readonly (X509Certificate | undefined)[] =>
  text.split(begin).slice(1).map(parse);

/** The certificates of a text in canonical PEM. */
export const canonicalRoots = (text: string | undefined): string | undefined =>
  text &&
  certificatesIn(text)
    .map((certificate) => certificate?.toString() ?? "")
    .join("");

/** The roots of the owner's authority in canonical PEM; undefined if the public roots apply. */
export function privateRoots({
  acme,
}: Pick<CoreSettings["certificates"], "acme">): string | undefined {
  return canonicalRoots(acme?.ca);
}
