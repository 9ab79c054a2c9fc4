import { nearest } from "../../../base/nearest";
import { coreSecrets, type SecretSpec } from "../../../config/names/coreSecrets";
import { certifiedFingerprint, sealingKeysIn } from "../../../base/secrets/sealingKeys";
import { fullKey, shortKey } from "../../../config/file/configKeys";
import { features } from "../../../platform/features";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import { StackSecrets } from "../../stack/project/stackSecrets";
import { addSealingKeys } from "./addSealingKeys";
import { readValue, type SetInvocation } from "./readValue";

const knownSecrets: readonly SecretSpec[] = [
  ...coreSecrets,
  ...Object.values(features).flatMap(({ secrets = [] }) => secrets),
];

/** The secret of a key; none for another namespace. No message has the word, which may be the value by mistake. */
function specOf(word: string): SecretSpec | undefined {
  if (/^(?!hybrid:)\w[\w-]*:[\w.-]+$/.test(word)) return undefined;
  const spec = knownSecrets.find(({ key }) => key === shortKey(word));
  if (spec !== undefined) return spec;
  const meant = nearest(
    shortKey(word).replace(/=.*/s, ""),
    knownSecrets.map(({ key }) => key),
  );
  const fix =
    meant === undefined ? "use a key of 'hybrid secret list'" : `hybrid secret set ${meant}`;
  throw new UsageError("key: expected a secret of the stack, or apps:<key>", fix);
}

/** The controller of Sealed Secrets crashes at its start with any other value. */
function refuseUnusable(key: string, value: string): void {
  const fix = "correct the file, or run 'hybrid secret generate --rotate'";
  if (key === "sealingCertificate" && certifiedFingerprint(value) === undefined)
    throw new UsageError(
      `${key}: expected the certificate of an RSA key in PEM, got other text`,
      fix,
    );
  if (key === "sealingPrivateKey" && sealingKeysIn(value).length === 0)
    throw new UsageError(
      `${key}: expected an unencrypted RSA private key in PEM, got other text`,
      fix,
    );
}

export async function run(invocation: SetInvocation): Promise<number> {
  const [word = ""] = invocation.args;
  const spec = specOf(word);
  const key = shortKey(word);
  const secrets = new StackSecrets(invocation);
  secrets.refuseMisreadValues();
  const value = await readValue(invocation, key, spec);
  if (value.trim() === "") {
    throw new UsageError(
      `${key}: expected a value, got none`,
      "type it, or use --from-file <file>",
    );
  }
  refuseUnusable(key, value);
  if (key === "sealingPrivateKey") await addSealingKeys(invocation, secrets, value);
  else await secrets.set(spec === undefined ? key : fullKey(key), value);
  invocation.terminal.print(
    `${key} is set in Pulumi.${invocation.stack}.yaml. 'hybrid up' applies it.`,
  );
  return exitCodes.success;
}
