import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { PassphraseCipher } from "../../config/passphraseCipher";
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

/** Whether a passphrase belongs to the `encryptionsalt` of a stack file. */
export const isPassphraseOf = (encryptionSalt: string, passphrase: string): boolean =>
  new PassphraseCipher(passphrase, encryptionSalt).isCorrect;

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
