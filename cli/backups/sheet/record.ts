import { existsSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { isOlder } from "../../../base/versions";
import { replaceFile } from "../../../base/replaceFile";
import { recordWithoutVersion, type SheetRecord } from "../../../migrations/backups/sheetRecord";
import { checksumOf } from "../../base/files/checksum";
import type { StackContext } from "../../stack/context";
import { createKeysFolder } from "../../stack/keysFolder";
import { keyFilesOf, keysFolder, saltOfStackFile } from "../../stack/passphrase";
import { stackSettings } from "../state/destinations";
import { runningVersion } from "../state/hybridSource";
import { stateBucketOf } from "../state/stackBucket";

/* Nothing shows whether the owner keeps the sheet. `keys/` records which one was last given out. */

type SheetSource = Pick<StackContext, "directory" | "stack" | "secrets">;

const recordFile = (directory: string, stack: string): string =>
  path.join(directory, keysFolder, `${stack}.sheet-digest`);

/** It changes with each key of the sheet, and allows no guess of one. */
async function digestOf(context: SheetSource): Promise<string> {
  const { directory, stack } = context;
  const { recipients, remote } = await stackSettings(directory, stack, "backup");
  const { settings, keys } = (await stateBucketOf(context)) ?? {};
  const place = settings && [settings.endpoint, settings.bucket, settings.prefix, settings.ca];
  const salt = saltOfStackFile(directory, stack);
  return checksumOf(JSON.stringify([salt, recipients, place ?? remote, keys?.accessKeyId]));
}

/** @param version the release that the sheet installs */
export async function recordSheet(context: SheetSource, version = runningVersion()): Promise<void> {
  const { directory, stack } = context;
  createKeysFolder(directory);
  replaceFile(recordFile(directory, stack), `${await digestOf(context)} ${version}`);
}

export function forgetSheet({ directory, stack }: Pick<SheetSource, "directory" | "stack">): void {
  rmSync(recordFile(directory, stack), { force: true });
}

function readRecord({ directory, stack }: SheetSource): SheetRecord | undefined {
  const file = recordFile(directory, stack);
  if (!existsSync(file)) return undefined;
  const [digest = "", version] = readFileSync(file, "utf8").split(" ");
  if (version === undefined) return recordWithoutVersion(digest);
  return { digest, version, storedDigest: digest };
}

/** Whether the sheet in `keys/` can be older than the access in the stack file. */
export async function isStoredSheetStale(context: SheetSource): Promise<boolean> {
  const record = readRecord(context);
  if (record === undefined) return false;
  return record.storedDigest === "" || record.storedDigest !== (await digestOf(context));
}

/** Why the keys in `keys/` may exist nowhere else; undefined if it has none, or the sheet has them. */
export async function sheetProblem(context: SheetSource): Promise<string | undefined> {
  const { directory, stack } = context;
  const names = keyFilesOf(directory, stack);
  if (names.length === 0) return undefined;
  const record = readRecord(context);
  if (record === undefined) {
    return `no sheet was printed, so a restore needs ${names.join(" and ")} of this machine`;
  }
  const { digest, version } = record;
  if (digest !== (await digestOf(context)))
    return "a key or the place of the backups has changed since the sheet was printed";
  if (!isOlder(version, runningVersion())) return undefined;
  return `the sheet is outdated: it installs hybrid ${version}, and this project has ${runningVersion()}`;
}
