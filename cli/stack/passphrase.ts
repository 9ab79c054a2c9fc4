import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../base/fixableError";
import { PassphraseCipher } from "../../base/secrets/passphraseCipher";
import { projectDirectory } from "../../base/root";
import { stackNames } from "../../base/pulumi/stackNames";
import type { Needs } from "../base/command/definition";
import type { StackContext } from "./context";
import { readingOfPulumi, readingsOf } from "./passphraseFile";
import { readStoredFile } from "./readStack";

/** The folder of a project with the keys that `hybrid init` generates. Git ignores it. */
export const keysFolder = "keys";

export const passphraseFile = (directory: string, stack: string): string =>
  path.join(directory, keysFolder, `${stack}.passphrase`);

/** The age identity that decrypts backups. */
export const identityFile = (directory: string): string =>
  path.join(directory, keysFolder, "age-identity.txt");

/** The files with keys that this machine has, relative to the project. */
export const keyFilesOf = (directory: string, stack: string): readonly string[] =>
  [passphraseFile(directory, stack), identityFile(directory)]
    .filter((file) => existsSync(file))
    .map((file) => path.relative(directory, file));

const variable = "PULUMI_CONFIG_PASSPHRASE";

const fileVariable = `${variable}_FILE`;
/**
 * The value of the shell once another passphrase has replaced it, by the stack's file in `keys/`. It can be that of
 * an older backup. It can also be that of another stack, so no variable passes it on to a program.
 *
 * It belongs to the process, as the variable that it was taken from does: a context that is opened later needs it too.
 */
const replacedPassphrases = new Map<string, string>();

export interface PassphraseSource {
  /** Its variable, or its file in the project. */
  readonly name: string;
  /** What it means if no salt tells. Undefined if only Pulumi can read it, or report why it cannot. */
  readonly usual: string | undefined;
  /** All that it can mean. */
  readonly readings: readonly string[];
}

function namedFile(file: string): PassphraseSource {
  try {
    const bytes = readFileSync(file);
    return { name: fileVariable, usual: readingOfPulumi(bytes), readings: readingsOf(bytes) };
  } catch {
    return { name: fileVariable, usual: undefined, readings: [] };
  }
}

/** Those that exist: Pulumi's variables in Pulumi's order, then `keys/`. A variable can belong to another stack. */
export function passphraseSources(
  directory: string,
  stack: string,
  env: NodeJS.ProcessEnv = process.env,
): readonly PassphraseSource[] {
  const [given, named, own] = [env[variable], env[fileVariable], passphraseFile(directory, stack)];
  const sources: PassphraseSource[] = [];
  if (given !== undefined) sources.push({ name: variable, usual: given, readings: [given] });
  const replaced = replacedPassphrases.get(own);
  if (given !== undefined && replaced)
    sources.push({ name: variable, usual: replaced, readings: [replaced] });
  if (named) sources.push(namedFile(named));
  if (existsSync(own)) {
    const readings = readingsOf(readFileSync(own));
    sources.push({ name: path.relative(directory, own), usual: readings[0], readings });
  }
  return sources;
}

/** Each try takes half a second, so `keys/` comes first: it belongs to this stack. */
export const candidatesOf = (sources: readonly PassphraseSource[]): readonly string[] => [
  ...new Set(sources.toReversed().flatMap(({ readings }) => readings)),
];

/** Whether a passphrase belongs to the `encryptionsalt` of a stack file. */
export const isPassphraseOf = (encryptionSalt: string, passphrase: string): boolean =>
  new PassphraseCipher(passphrase, encryptionSalt).isCorrect;

/** A restore can start without a stack file, or with a corrupted one. Any other command reports that itself. */
function readableSalt(directory: string, stack: string): string | undefined {
  try {
    return saltOfStackFile(directory, stack);
  } catch {
    return undefined;
  }
}

/**
 * Gives a passphrase to the Pulumi commands of this process: the one that opens the stack file, or else that of the first source.
 *
 * @returns whether there is a source
 */
export function useStoredPassphrase(stack: string, directory = projectDirectory()): boolean {
  const sources = passphraseSources(directory, stack);
  const [first] = sources;
  if (first === undefined) return false;
  // No variable can hold a NUL.
  const candidates = candidatesOf(sources).filter((text) => !text.includes("\0"));
  const hasChoice = candidates.some((text) => text !== first.usual);
  const salt = hasChoice ? readableSalt(directory, stack) : undefined;
  const correct = candidates.find((text) => salt !== undefined && isPassphraseOf(salt, text));
  const passphrase = correct ?? first.usual;
  const [given, own] = [process.env[variable], passphraseFile(directory, stack)];
  if (given !== undefined && given !== passphrase && !replacedPassphrases.has(own))
    replacedPassphrases.set(own, given);
  if (passphrase !== undefined) process.env[variable] = passphrase;
  return true;
}

/** `encryptionsalt` of a stack file; undefined with another secrets provider. */
export function saltOfStackFile(directory: string, stack: string): string | undefined {
  const salt = readStoredFile(directory, stack).yaml.document.get("encryptionsalt");
  return typeof salt === "string" ? salt : undefined;
}

/**
 * Gives the passphrase of a stack to the Pulumi commands of this process. Without a stored one, it asks on a terminal.
 * A stack with another secrets provider needs none.
 *
 * @throws Error if it is required, and there is no source
 */
export async function preparePassphrase(
  { directory, stack, terminal }: Pick<StackContext, "directory" | "stack" | "terminal">,
  need: Needs["passphrase"],
): Promise<void> {
  const file = passphraseFile(directory, stack);
  const canAsk =
    need === "optional" && terminal.isInteractive && stackNames(directory).includes(stack);
  if (useStoredPassphrase(stack, directory) || (need !== "required" && !canAsk)) return;
  const salt = saltOfStackFile(directory, stack);
  if (salt === undefined) return;
  if (!terminal.isInteractive) {
    throw new FixableError(
      `${variable}: is not set, and ${path.relative(directory, file)} does not exist`,
      `read -rs ${variable} && export ${variable}`,
    );
  }
  process.env[variable] = await terminal.prompt(`Passphrase of the stack ${stack}`, {
    isHidden: true,
    problemOf: (text) => (isPassphraseOf(salt, text) ? undefined : "Incorrect passphrase."),
  });
}
