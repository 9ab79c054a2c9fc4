import { PassphraseCipher } from "../../base/secrets/passphraseCipher";
import type { ParsedStackFile } from "../../platform/stackFile/parsedStackFile";
import { valueAt } from "../../base/values";
import type { StackContext } from "./context";
import { readStoredFile } from "./readStack";

type Entries = readonly (readonly [key: string, value: string | undefined])[];

/**
 * Saves a start of Pulumi, which would derive the key of the passphrase once more. Undefined for all that only Pulumi
 * reads or explains: another secrets provider, an environment of ESC, a secret within a section, a wrong passphrase.
 */
function byPassphrase({ config, yaml }: ParsedStackFile): Entries | undefined {
  const salt = yaml.document.get("encryptionsalt");
  const passphrase = process.env["PULUMI_CONFIG_PASSPHRASE"];
  if (typeof salt !== "string" || passphrase === undefined) return undefined;
  if (["secretsprovider", "environment"].some((key) => yaml.document.has(key))) return undefined;
  const cipher = new PassphraseCipher(passphrase, salt);
  const entries = Object.entries(config)
    .filter(([, value]) => JSON.stringify([value]).includes('"secure":'))
    .map(([key, value]) => [key, cipher.decrypt(String(valueAt(value, "secure")))] as const);
  return cipher.isCorrect && entries.every(([, value]) => value !== undefined)
    ? entries
    : undefined;
}

/** The secrets of the stack file, by their keys without `hybrid:`. */
export async function decryptedSecrets({
  pulumi,
  directory,
  stack,
}: Pick<StackContext, "pulumi" | "directory" | "stack">): Promise<
  Readonly<Record<string, string>>
> {
  const file = readStoredFile(directory, stack);
  const entries =
    byPassphrase(file) ??
    Object.entries(await pulumi.decryptedConfig(file.text))
      .filter(([, { secret }]) => secret)
      .map(([key, { value }]) => [key, value] as const);
  return Object.fromEntries(
    entries.map(([key, value = ""]) => [key.replace("hybrid:", ""), value]),
  );
}
