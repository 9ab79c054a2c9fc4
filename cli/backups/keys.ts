import { randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { UsageError } from "../base/command/exitCodes";
import { createFile } from "../base/files/newFile";
import { privateMode } from "../stack/keysFolder";
import { identityFile, passphraseFile } from "../stack/passphrase";
import { readText } from "../stack/texts";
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
  const [text, named] = [env[variable], env[`${variable}_FILE`]];
  const own = passphraseFile(directory, stack);
  if (named && text === undefined && !existsSync(named)) {
    throw new UsageError(`${variable}_FILE: names no file. Fix: unset ${variable}_FILE`);
  }
  const found =
    text !== undefined
      ? { text, source: variable }
      : named
        ? // Pulumi reads this file itself, and keeps a byte order mark.
          {
            text: readFileSync(named, "utf8").replace(/^[ \t\r\n]+|[ \t\r\n]+$/g, ""),
            source: `${variable}_FILE`,
          }
        : existsSync(own) && { text: readText(own).trim(), source: path.relative(directory, own) };
  if (found === false) return undefined;
  if (found.text !== "") return found;
  throw new UsageError(
    `${found.source}: is empty, so everyone could decrypt the secrets. Fix: ${found.source.startsWith(variable) ? "unset" : "rm"} ${found.source}`,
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
