import * as pulumi from "@pulumi/pulumi";
import { holdsEncrypted } from "../../../base/secrets/encryptedValues";
import { isPlainObject } from "../../../base/values";
import { mapInput } from "./inputs";

/* Marks the inputs that come from encrypted settings. Their values stay as they are, so nothing restarts. */

/** A copy in which each text that passes the test is a secret. */
export function withSecretTexts<Value>(input: Value, isSecret: (text: string) => boolean): Value {
  return mapInput<unknown, unknown>(input, (value) => {
    if (typeof value === "string") return isSecret(value) ? pulumi.secret(value) : value;
    if (Array.isArray(value)) return value.map((item: unknown) => withSecretTexts(item, isSecret));
    if (!isPlainObject(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, part]) => [key, withSecretTexts(part, isSecret)]),
    );
  }) as Value;
}

/** A value that is computed from settings, such as a digest by which a short password could be guessed. */
export const derivedFrom = (settings: unknown, text: pulumi.Input<string>): pulumi.Input<string> =>
  holdsEncrypted(settings) ? pulumi.secret(text) : text;

/**
 * An input that only becomes secret is no change, so the engine would keep the former outputs in clear. The Kubernetes
 * provider also copies the inputs to the output `__inputs`.
 */
export function withSecretOutputs(
  opts: pulumi.CustomResourceOptions,
  keys: readonly string[],
): pulumi.CustomResourceOptions {
  const { additionalSecretOutputs: others = [] } = opts;
  return { ...opts, additionalSecretOutputs: [...new Set([...others, ...keys, "__inputs"])] };
}
