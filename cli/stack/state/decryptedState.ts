import type { PulumiCli } from "../../../config/base/pulumi/cli";
import { type ExportedState, signatureKey } from "../../../config/base/pulumi/state";
import { PassphraseCipher } from "../../../config/base/secrets/passphraseCipher";
import { isRecord, valueAt } from "../../../config/base/values";

const secretSignature = "1b47061264138c4ac30d75fd1eb44270";

/** Gives each secret in a JSON text its `plaintext`. @throws SyntaxError if one cannot be decrypted */
const revealed = (json: string, decrypt: (text: string) => string | undefined): unknown =>
  JSON.parse(json, (_, value: unknown) => {
    if (!isRecord(value) || value[signatureKey] !== secretSignature) return value;
    // A secret within a secret has a `ciphertext` that is not encrypted again.
    const content = revealed(decrypt(String(value["ciphertext"])) ?? "", (text) => text);
    return { [signatureKey]: secretSignature, plaintext: JSON.stringify(content) };
  });

function byPassphrase(state: ExportedState, passphrase: string): ExportedState | undefined {
  const salt = valueAt(state, "deployment", "secrets_providers", "state", "salt");
  const cipher = typeof salt === "string" ? new PassphraseCipher(passphrase, salt) : undefined;
  if (!cipher?.isCorrect) return undefined;
  try {
    return revealed(JSON.stringify(state), (text) => cipher.decrypt(text)) as ExportedState;
  } catch {
    return undefined;
  }
}

/**
 * The current state, with its secrets in clear. Pulumi would derive the key of the passphrase once more, so it decrypts
 * only what it alone reads or explains: another secrets provider, a wrong passphrase, a corrupted secret.
 */
export async function decryptedState(pulumi: PulumiCli): Promise<ExportedState> {
  const passphrase = process.env["PULUMI_CONFIG_PASSPHRASE"];
  const state = passphrase ? byPassphrase(await pulumi.state(), passphrase) : undefined;
  return state ?? pulumi.decryptedState();
}
