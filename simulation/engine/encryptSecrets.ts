import { PassphraseCipher } from "../../base/secrets/passphraseCipher";
import { offlinePassphrase } from "./offlineEnvironment";

/**
 * Encrypts values for the stack file of an offline stack.
 *
 * @param encryptionSalt the value of `encryptionsalt` in the stack file
 */
export function encryptSecrets(
  secrets: readonly (readonly [key: string, value: string])[],
  encryptionSalt: string,
): Readonly<Record<string, { readonly secure: string }>> {
  if (secrets.length === 0) return {};
  const cipher = new PassphraseCipher(offlinePassphrase, encryptionSalt);
  return Object.fromEntries(
    secrets.map(([name, value]) => [name, { secure: cipher.encrypt(value) }]),
  );
}
