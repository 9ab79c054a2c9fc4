import { existsSync } from "node:fs";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { staysInside } from "../../../config/file/projectFile";
import { parseYaml } from "../../../config/file/yamlText";
import { replaceFile } from "../../../base/replaceFile";
import { BackupError } from "../../stack/bucket/backupError";
import type { StackContext } from "../../stack/context";
import { stackFileOf } from "../../stack/project/pulumiFiles";
import { readLossy } from "../../../base/text";
import type { Archive } from "./archive";

/** Keys of a stack file that determine how its secrets are encrypted. */
const encryptionKeys = ["encryptionsalt", "secretsprovider", "encryptedkey"];

/** @throws BackupError if the text is not YAML */
function topLevelValues(name: string, text: string, keys: readonly string[]): readonly unknown[] {
  const { document, errors } = parseYaml(text);
  if (errors.length > 0) throw new BackupError(`${name}: ${errors.join("\n")}`);
  return keys.map((key) => document.get(key));
}

/** The secrets provider of a stack, such as `awskms://alias/state`; undefined for a passphrase. */
export function secretsProviderOf(directory: string, stack: string): string | undefined {
  const file = path.join(directory, stackFileOf(directory, stack));
  if (!existsSync(file)) return undefined;
  const [provider] = topLevelValues(file, readLossy(file), ["secretsprovider"]);
  return typeof provider === "string" ? provider : undefined;
}

/**
 * Restores the stack file if it does not exist. An existing file is kept, because it can be newer.
 *
 * @throws BackupError if the existing file uses another encryption key
 */
export function restoreStackFile(
  { stack, files }: Archive,
  { directory, terminal: { print: log } }: Pick<StackContext, "directory" | "terminal">,
): void {
  const name = stackFileOf(directory, stack);
  const text = files[name];
  if (text === undefined) return;
  const file = path.join(directory, name);
  if (!existsSync(file)) {
    replaceFile(file, text);
    log(`${name}: restored`);
    return;
  }
  const current = readLossy(file);
  if (current === text) return;
  const encryptionOf = (content: string): unknown => topLevelValues(name, content, encryptionKeys);
  if (!isDeepStrictEqual(encryptionOf(current), encryptionOf(text))) {
    throw new BackupError(
      `${name}: its secrets are encrypted with another key than those of the backup`,
      "rename this " +
        `file, then run the command again to restore the file of the backup:\n  mv ${name} ${name}.other`,
    );
  }
  log(`${name}: kept, because it differs from the backup. The preview shows the resulting changes`);
}

/** Restores the files that the stack file names, unless they exist. */
export function restoreFilesBeside(
  { files }: Archive,
  { directory, terminal: { print: log } }: Pick<StackContext, "directory" | "terminal">,
): void {
  for (const [name, text] of Object.entries(files)) {
    const file = path.join(directory, name);
    if (/^Pulumi\.(.+\.)?ya?ml$/.test(name) || !staysInside(name) || existsSync(file)) continue;
    replaceFile(file, text);
    log(`${name}: restored`);
  }
}
