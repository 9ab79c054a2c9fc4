import { PassphraseCipher } from "../secrets/passphraseCipher";
import { isRecord, valueAt } from "../values";
import { secretSignature, signatureKey } from "./engineValues";
import type { ExportedState } from "./state";

/** Gives each secret in a JSON text its `plaintext`. @throws SyntaxError if one cannot be decrypted */
const revealed = (json: string, decrypt: (text: string) => string | undefined): unknown =>
  JSON.parse(json, (_, value: unknown) => {
    if (!isRecord(value) || value[signatureKey] !== secretSignature) return value;
    // A secret within a secret has a `ciphertext` that is not encrypted again.
    const content = revealed(decrypt(String(value["ciphertext"])) ?? "", (text) => text);
    return { [signatureKey]: secretSignature, plaintext: JSON.stringify(content) };
  });

/** Undefined for what only Pulumi reads or explains: another secrets provider, a wrong passphrase, a corrupted secret. */
export function decryptState(state: ExportedState, passphrase: string): ExportedState | undefined {
  const salt = valueAt(state, "deployment", "secrets_providers", "state", "salt");
  const cipher = typeof salt === "string" ? new PassphraseCipher(passphrase, salt) : undefined;
  if (!cipher?.isCorrect) return undefined;
  try {
    return revealed(JSON.stringify(state), (text) => cipher.decrypt(text)) as ExportedState;
  } catch {
    return undefined;
  }
}
