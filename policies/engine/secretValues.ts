import { specialSecretSig, specialSigKey } from "@pulumi/pulumi/runtime/rpc";
import { isAmbiguous, masked, piecesOf } from "../../config/problems/masking";
import { valueAt } from "../../config/base/values";
import { carrierOf } from "../read/contents/inside";
import { oncePerResource } from "./oncePerResource";
import { programInputs } from "./program";
import { markedProperties } from "./readOnce";
import { secretMask, withoutDecrypted } from "../../config/problems/decrypted";

/* The SDK gives secrets to the rules in clear, and the engine prints a violation as it is. */

/** Keys with arbitrary content, which a rule prints only in quotes. */
const contentKeys = new Set(["env", "args", "command", "data", "stringData", "annotations"]);

/** `fields` are those of the `secrets` that a rule can print without quotes. `keys` are those of secret maps. */
type Texts = Record<"clear" | "secrets" | "fields" | "keys", string[]>;

const textsOf = oncePerResource(({ props, name }: { props: object; name: string }): Texts => {
  const texts: Texts = { clear: [name], secrets: [], fields: [], keys: [] };
  const visit = (value: unknown, isSecret: boolean, isContent: boolean): void => {
    if (typeof value === "string" || typeof value === "number") {
      texts[isSecret ? "secrets" : "clear"].push(String(value));
      if (isSecret && !isContent) texts.fields.push(String(value));
    } else if (valueAt(value, specialSigKey) === specialSecretSig) {
      visit(valueAt(value, "value"), true, isContent);
    } else {
      for (const [key, child] of Object.entries(value ?? {})) {
        if (isSecret) texts.keys.push(key);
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
  return resource ? textsOf(resource) : { clear: [], secrets: [], fields: [], keys: [] };
}

/** The secrets of any resource that a finding contains. */
function programSecretsIn(finding: Parts): readonly string[] {
  const all = [...programInputs.byUrn.values()].map(textsOf);
  const json = JSON.stringify(finding);
  const isInFinding = (secret: string): boolean =>
    json.includes(JSON.stringify(secret).slice(1, -1));
  // The name of a Service stays, although a Secret repeats it.
  const isPublished = (secret: string): boolean =>
    all.some(({ clear }) => clear.some((text) => text.includes(secret)));
  return all
    .flatMap(({ secrets }) => secrets)
    .filter((secret) => secret.length > 3 && isInFinding(secret) && !isPublished(secret));
}

/** The parts of a finding without the secrets of the program, and without pieces of those of its resource. */
export function withoutSecrets<Finding extends Parts>(finding: Finding, urn: string): Finding {
  const { clear, secrets, fields, keys } = textsAt(urn);
  const whole = [...secrets, ...programSecretsIn(finding)];
  const hide = (text: string, values: readonly string[], bare: readonly string[] = []): string =>
    masked(withoutDecrypted(text), secretMask, {
      anywhere: [
        ...values.filter((value) => !isAmbiguous(value) && !keys.includes(value)),
        ...bare,
      ],
      quoted: values,
    });
  const { subject, actual, expected, fix, allowedBy } = finding;
  const shown = hide(actual, [...whole, ...secrets.flatMap(piecesOf), ...keys], fields);
  const unpublished = whole.filter((secret) => !clear.includes(secret));
  const unpublishedFields = fields.filter((field) => !clear.includes(field));
  // Settings that allow a secret value would print it.
  const offer = JSON.stringify(allowedBy ?? {});
  const canOffer = shown === actual && hide(offer, whole, fields) === offer;
  return {
    ...finding,
    subject: hide(subject, unpublished, unpublishedFields),
    actual: shown,
    expected: hide(expected, unpublished),
    fix: fix && hide(fix, unpublished),
    allowedBy: canOffer ? allowedBy : undefined,
  };
}
