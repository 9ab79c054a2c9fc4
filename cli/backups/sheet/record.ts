import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { readStackFile } from "../../../config/stackFile";
import { checksumOf } from "../../base/files/checksum";
import { stackSettings } from "../state/destinations";
import { bucketOf, saltOfStackFile } from "../state/stackBucket";
import { createKeysFolder } from "../keys";
import { replaceFile } from "../../base/files/newFile";
import { identityFile, keysFolder, passphraseFile } from "../../stack/passphrase";

/* Nothing shows whether the owner keeps the sheet. `keys/` records which one was last given out. */

const recordFile = (directory: string, stack: string): string =>
  path.join(directory, keysFolder, `${stack}.sheet-digest`);

/** It changes with each key of the sheet, and allows no guess of one. */
async function digestOf(directory: string, stack: string): Promise<string> {
  const { recipients, remote } = await stackSettings(directory, stack, "backup");
  const { settings, keys } = (await bucketOf(directory, stack)) ?? {};
  const place = settings && [settings.endpoint, settings.bucket, settings.prefix, settings.ca];
  const salt = saltOfStackFile(readStackFile(directory, stack));
  return checksumOf(JSON.stringify([salt, recipients, place ?? remote, keys?.accessKeyId]));
}

export async function recordSheet(directory: string, stack: string): Promise<void> {
  createKeysFolder(directory);
  replaceFile(recordFile(directory, stack), await digestOf(directory, stack));
}

/** Why the keys in `keys/` may exist nowhere else; undefined if it has none, or the sheet has them. */
export async function sheetProblem(directory: string, stack: string): Promise<string | undefined> {
  const names = [passphraseFile(directory, stack), identityFile(directory)]
    .filter((file) => existsSync(file))
    .map((file) => path.relative(directory, file));
  if (names.length === 0) return undefined;
  const file = recordFile(directory, stack);
  if (!existsSync(file)) {
    return `no sheet was printed, so a restore needs ${names.join(" and ")} of this machine`;
  }
  if (readFileSync(file, "utf8") === (await digestOf(directory, stack))) return undefined;
  return "a key or the place of the backups has changed since the sheet was printed";
}
