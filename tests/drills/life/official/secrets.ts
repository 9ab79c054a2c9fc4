import { printableLines } from "../../../../cli/base/terminal/printable";
import { safeLogLine, secretForms } from "../../../../cli/health/pods/podText";
import type { Secret } from "../../../../base/kubernetes/kinds/builtIn";
import { maskedSecret } from "../../../../base/pulumi/engineValues";
import { type ExportedState, unwrapSecrets } from "../../../../base/pulumi/state";

/** Secret objects also hold names, keys of YAML and addresses, which a report needs. Every secret of this drill is random. */
const isName = (text: string): boolean => /^([a-z\W]+\d?|[A-Za-z]+:|\d+(\.\d+){3})$/.test(text);

const privateKey = /-----BEGIN [A-Z\d ]*PRIVATE KEY-----[^]*?(-----END [A-Z\d ]*-----|$)/g;

const lookAlikes = [
  /AGE-SECRET-KEY-\w+/g,
  /\beyJ[\w-]+\.[\w.-]+/g,
  // Base64, but neither a digest nor a path.
  /(?<![\w+/])(?=[\w+/]*[A-Z]{2})(?=[\w+/]*\d)[\w+/]{40,}=*/g,
  // The screen of `hybrid app password`.
  /(?<=^ *password {2,})\S+/gm,
];

/** The texts within the secret values of a decrypted state. */
function secretTextsIn(value: unknown, isSecret = false): readonly string[] {
  if (typeof value === "string") return isSecret ? [value] : [];
  if (typeof value !== "object" || value === null) return [];
  if ("plaintext" in value) return secretTextsIn(unwrapSecrets(value), true);
  return Object.values(value).flatMap((one) => secretTextsIn(one, isSecret));
}

/** The secrets that a run has had. */
export class Secrets {
  readonly #forms = new Set<string>();

  /** @param objects of the kind Secret */
  public addObjects(objects: readonly Secret[]): void {
    for (const form of secretForms(objects)) if (!isName(form)) this.#forms.add(form);
  }

  public addTexts(texts: readonly string[]): void {
    this.addObjects(
      texts.map((text) => ({ data: { text: Buffer.from(text).toString("base64") } })),
    );
  }

  /** The state has some secrets only in Base64. */
  public addState(state: ExportedState): void {
    const texts = secretTextsIn(state);
    this.addTexts(texts);
    const encoded = texts.filter((text) => /^([\w+/]{4})*[\w+/]{2}[\w+/=]{2}$/.test(text));
    this.addObjects(encoded.map((text) => ({ data: { text } })));
  }

  /** A text without these secrets, and without what looks like one. */
  public hide(text: string): string {
    const forms = [...this.#forms].toSorted((one, other) => other.length - one.length);
    const hidden = [privateKey, ...forms, ...lookAlikes].reduce<string>(
      (rest, secret) => rest.replaceAll(secret, maskedSecret),
      printableLines(text),
    );
    // `safeLogLine` would cut the end of a long error off.
    return hidden.replaceAll(
      /.{1,300}(?: |$)|.{1,300}/gm,
      (part) => safeLogLine(part, []) + (part.endsWith(" ") ? " " : ""),
    );
  }
}
