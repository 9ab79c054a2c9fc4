import { createDecipheriv, pbkdf2Sync } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { readStackFile } from "../../config/stackFile";
import { decodeText, parseYaml } from "../../config/yamlText";

/** The folder of a project with the keys that `hybrid init` generates. Git ignores it. */
export const keysFolder = "keys";

export const passphraseFile = (directory: string, stack: string): string =>
  path.join(directory, keysFolder, `${stack}.passphrase`);

/** The age identity that decrypts backups. */
export const identityFile = (directory: string): string =>
  path.join(directory, keysFolder, "age-identity.txt");

const variable = "PULUMI_CONFIG_PASSPHRASE";
const tagLength = 16;

/**
 * Whether a passphrase belongs to a stack.
 *
 * @param encryptionSalt `v1:<salt>:v1:<nonce>:<a text in AES-GCM>`, as Pulumi writes it into the stack file
 */
export function isPassphraseOf(encryptionSalt: string, passphrase: string): boolean {
  const part = (index: number): Buffer =>
    Buffer.from(encryptionSalt.split(":")[index] ?? "", "base64");
  const key = pbkdf2Sync(passphrase, part(1), 1_000_000, 32, "sha256");
  try {
    const decipher = createDecipheriv("aes-256-gcm", key, part(3), { authTagLength: tagLength });
    decipher.setAuthTag(part(4).subarray(-tagLength)).update(part(4).subarray(0, -tagLength));
    decipher.final();
    return true;
  } catch {
    return false;
  }
}

async function ask(stack: string, salt: string, signal: AbortSignal): Promise<string> {
  const { password } = await import("@clack/prompts");
  const answer = await password({
    message: `Passphrase of the stack ${stack}`,
    output: process.stderr,
    signal,
    validate: (text = "") => (isPassphraseOf(salt, text) ? undefined : "Incorrect passphrase."),
  });
  if (typeof answer === "string") return answer;
  // The question reads Ctrl-C as a key.
  if (!signal.aborted) process.emit("SIGINT", "SIGINT");
  throw new Error("interrupted: nothing was changed");
}

/**
 * Gives the passphrase of a stack to the Pulumi commands of this process. Its sources, in this order: Pulumi's
 * variables, the file in `keys/`, a question on a terminal. A stack with another secrets provider needs none.
 *
 * @throws Error if there is no source
 */
export async function ensurePassphrase(
  directory: string,
  stack: string,
  interruption: AbortSignal,
): Promise<void> {
  if (process.env[variable] !== undefined || process.env[`${variable}_FILE`]) return;
  const file = passphraseFile(directory, stack);
  if (existsSync(file)) {
    process.env[variable] = decodeText(readFileSync(file)).trim();
    return;
  }
  const salt = parseYaml(readStackFile(directory, stack)).document.get("encryptionsalt");
  if (typeof salt !== "string") return;
  if (!process.stdin.isTTY) {
    throw new Error(
      `${variable}: is not set, and ${path.relative(directory, file)} does not exist. ` +
        `Fix: read -rs ${variable} && export ${variable}`,
    );
  }
  process.env[variable] = await ask(stack, salt, interruption);
}
