import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import path from "node:path";
import { UsageError } from "../base/command/exitCodes";
import { createFile } from "../base/files/newFile";
import { privateMode } from "../stack/keysFolder";
import { identityFile, passphraseFile, passphraseSources } from "../stack/passphrase";
import { recipientOf } from "./state/identity";

export interface Passphrase {
  readonly text: string;
  /** Its variable, or its file in the project. */
  readonly source: string;
}

const variable = "PULUMI_CONFIG_PASSPHRASE";

/** The passphrase that the other commands will find; undefined if there is none. */
export function findPassphrase(
  directory: string,
  stack: string,
  env: NodeJS.ProcessEnv,
): Passphrase | undefined {
  const [first] = passphraseSources(directory, stack, env);
  if (first === undefined) return undefined;
  const { name: source, usual: text } = first;
  if (text === undefined) {
    const file = env[source] ?? "";
    if (!existsSync(file)) throw new UsageError(`${source}: names no file`, `unset ${source}`);
    throw new UsageError(
      `${source}: expected a file with text in UTF-8, got "${file}"`,
      `save it as UTF-8, or unset ${source}`,
    );
  }
  if (text !== "") return { text, source };
  throw new UsageError(
    `${source}: is empty, so everyone could decrypt the secrets`,
    `${source.startsWith(variable) ? "unset" : "rm"} ${source}`,
  );
}

export function generatePassphrase(directory: string, stack: string): Passphrase {
  const [file, text] = [passphraseFile(directory, stack), randomBytes(24).toString("hex")];
  createFile(file, `${text}\n`, privateMode);
  return { text, source: path.relative(directory, file) };
}

/** Generates the age identity of the project unless it exists. @returns its public key */
export async function ensureIdentity(directory: string): Promise<string> {
  const { generateX25519Identity, identityToRecipient } = await import("age-encryption");
  const file = identityFile(directory);
  const fresh = await generateX25519Identity();
  createFile(file, `# public key: ${await identityToRecipient(fresh)}\n${fresh}\n`, privateMode);
  return recipientOf(directory);
}
