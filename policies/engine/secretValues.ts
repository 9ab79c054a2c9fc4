import { specialSecretSig, specialSigKey } from "@pulumi/pulumi/runtime/rpc";
import { isAmbiguous, masked, piecesOf } from "../../config/problems/masking";
import { valueAt } from "../../base/values";
import { carrierOf } from "../read/contents/inside";
import { oncePerResource } from "./oncePerResource";
import { programInputs } from "./program";
import { markedProperties } from "./secretMarks";
import { secretMask, withoutDecrypted } from "../../config/problems/decrypted";

/* The SDK gives secrets to the rules in clear, and the engine prints a violation as it is. */

/** Keys with arbitrary content, which a rule prints only in quotes. */
const contentKeys = new Set(["env", "args", "command", "data", "stringData", "annotations"]);

interface Secret {
  readonly text: string;
  /** A rule can print it without quotes. So it is masked everywhere, even if it is an ordinary word. */
  readonly mayBeUnquoted: boolean;
}

const asQuoted = (text: string): Secret => ({ text, mayBeUnquoted: false });

/** The texts in the inputs of a resource. */
interface Texts {
  /** Its name, and the values that are not secret. */
  readonly clear: string[];
  readonly secrets: Secret[];
  /** The keys of its secret maps. */
  readonly secretKeys: string[];
}

const textsOf = oncePerResource(({ props, name }: { props: object; name: string }): Texts => {
  const texts: Texts = { clear: [name], secrets: [], secretKeys: [] };
  const visit = (value: unknown, isSecret: boolean, isContent: boolean): void => {
    if (typeof value === "string" || typeof value === "number") {
      if (isSecret) texts.secrets.push({ text: String(value), mayBeUnquoted: !isContent });
      else texts.clear.push(String(value));
    } else if (valueAt(value, specialSigKey) === specialSecretSig) {
      visit(valueAt(value, "value"), true, isContent);
    } else {
      for (const [key, child] of Object.entries(value ?? {})) {
        if (isSecret) texts.secretKeys.push(key);
        // Talos generates it from the settings. No rule prints its keys, which make it a secret.
        if (key === "machineConfigurationInput") continue;
        visit(child, isSecret, isContent || contentKeys.has(key));
      }
    }
  };
  visit(markedProperties(props), false, false);
  return texts;
});

interface Parts extends Readonly<Record<"subject" | "actual" | "expected", string>> {
  readonly fix?: string | undefined;
  readonly allowedBy?: object | undefined;
}

/** The texts of a resource. The arguments of a chart can be in a child that carries them. */
function textsAt(urn: string): Texts {
  const carrier = carrierOf(urn, [...programInputs.byUrn.values()]);
  const resource =
    carrier ?? programInputs.byUrn.get(urn) ?? programInputs.derived.get(urn)?.resource;
  return resource ? textsOf(resource) : { clear: [], secrets: [], secretKeys: [] };
}

/** The secrets of any resource that a finding contains. */
function programSecretsIn(finding: Parts): readonly Secret[] {
  const all = [...programInputs.byUrn.values()].map(textsOf);
  const json = JSON.stringify(finding);
  const isInFinding = (secret: string): boolean =>
    json.includes(JSON.stringify(secret).slice(1, -1));
  // The name of a Service stays, although a Secret repeats it.
  const isPublished = (secret: string): boolean =>
    all.some(({ clear }) => clear.some((text) => text.includes(secret)));
  return all
    .flatMap(({ secrets }) => secrets.map(({ text }) => text))
    .filter((secret) => secret.length > 3 && isInFinding(secret) && !isPublished(secret))
    .map(asQuoted);
}

/** The parts of a finding without the secrets of the program, and without pieces of those of its resource. */
export function withoutSecrets<Finding extends Parts>(finding: Finding, urn: string): Finding {
  const own = textsAt(urn);
  const isMaskedAnywhere = ({ text, mayBeUnquoted }: Secret): boolean =>
    mayBeUnquoted || (!isAmbiguous(text) && !own.secretKeys.includes(text));
  const mask = (message: string, hidden: readonly Secret[]): string =>
    masked(withoutDecrypted(message), secretMask, {
      anywhere: hidden.filter(isMaskedAnywhere).map(({ text }) => text),
      quoted: hidden.map(({ text }) => text),
    });
  const secrets = [...own.secrets, ...programSecretsIn(finding)];

  // `actual` quotes the resource, so it can also have a piece of a secret, or a key of a secret map.
  const fragments = [...own.secrets.flatMap(({ text }) => piecesOf(text)), ...own.secretKeys];
  const actual = mask(finding.actual, [...secrets, ...fragments.map(asQuoted)]);

  // Settings that allow a secret value would print it.
  const offer = JSON.stringify(finding.allowedBy ?? {});
  const canOffer = actual === finding.actual && mask(offer, secrets) === offer;

  // The other parts keep a secret that the resource also has in clear, such as its name.
  const inSubject = secrets.filter(({ text }) => !own.clear.includes(text));
  // `expected` and `fix` are the rule's own words, which an ordinary word in a secret must not mask.
  const inAdvice = inSubject.map(({ text }) => asQuoted(text));
  return {
    ...finding,
    subject: mask(finding.subject, inSubject),
    actual,
    expected: mask(finding.expected, inAdvice),
    fix: finding.fix && mask(finding.fix, inAdvice),
    allowedBy: canOffer ? finding.allowedBy : undefined,
  };
}
