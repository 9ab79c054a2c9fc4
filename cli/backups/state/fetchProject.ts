import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { shellWord } from "../../../base/shell";
import { decodeLossy } from "../../../base/text";
import { replaceFile } from "../../../base/replaceFile";
import { createFile } from "../../base/files/newFile";
import { BackupError } from "../../stack/bucket/backupError";
import type { StackContext } from "../../stack/context";
import { createKeysFolder, privateMode } from "../../stack/keysFolder";
import { identityFile, passphraseFile } from "../../stack/passphrase";
import { readingsOf } from "../../stack/passphraseFile";
import { npmrcName } from "../../stack/project/npmrc";
import { recordSheet } from "../sheet/record";
import {
  formatSheet,
  passphrasesOnSheet,
  type Sheet,
  sheetFile,
  sheetSources,
} from "../sheet/sheet";
import type { Archive } from "./archive";
import { isAuthentic } from "./authentication";
import { stackSettings } from "./destinations";
import { withRunningRelease } from "./runningRelease";
import { readIdentities } from "./encryption";
import { withoutEdited } from "./requiredEdits";
import { restoreNpmrc } from "./restoreNpmrc";
import { filesToWrite, isProjectFile } from "./restoreProject";
import { readBackup, selectStateBackup } from "./selectBackup";
import { localRemote } from "./settings";

export interface FetchRequest {
  readonly sheet: Sheet;
  /** Takes the newest backup from this time or earlier. */
  readonly at: Date;
  /** Overwrite files that differ. */
  readonly replaces: boolean;
  /** Of the sheet, for the commands in messages. */
  readonly file?: string | undefined;
}

type Place = Pick<StackContext, "directory" | "terminal">;

/** Downloads and authenticates the backup that a sheet leads to. It writes nothing. @throws BackupError */
export async function fetchArchive(
  {
    bucket,
    terminal: { print: log },
  }: Pick<StackContext, "bucket"> & { readonly terminal: Pick<Place["terminal"], "print"> },
  { sheet, at, file }: Omit<FetchRequest, "replaces">,
): Promise<Archive> {
  const { project, stack, authenticationKey } = sheet;
  const identities = await readIdentities(sheet.identity ?? "").catch(() => {
    throw new BackupError(
      "identity: expected an age identity, AGE-SECRET-KEY-1 and 58 characters",
      "correct it on the sheet",
    );
  });
  const keys = { passphrases: passphrasesOnSheet(sheet), authenticationKey };
  const command = `hybrid state fetch${file === undefined ? "" : ` ${shellWord(file)}`}`;
  const request = { project, stack, at, identities, keys, command, withProject: true };
  const backup = await selectStateBackup(
    request,
    { all: sheetSources(bucket, sheet), problems: [] },
    log,
  );
  const archive = await readBackup(backup, request, log);
  if (isAuthentic(archive, keys)) return archive;
  throw new BackupError(
    `${backup.path}: is not authenticated, so it has no project`,
    `get the project from Git or 'hybrid init', then run: hybrid state restore --stack ${stack}`,
  );
}

/** Writes the sheet and its keys to `keys/`. */
export function writeKeys({ directory, terminal: { print: log } }: Place, sheet: Sheet): void {
  const { stack, passphrase = "", identity = "" } = sheet;
  createKeysFolder(directory);
  const write = (file: string, key: string, hasKey: (bytes: Buffer) => boolean): void => {
    // Other data can depend on a key that exists.
    if (key === "" || createFile(file, `${key}\n`, privateMode) || hasKey(readFileSync(file)))
      return;
    log(
      `warning: ${path.relative(directory, file)}: has another key than the sheet, and is kept. Fix: rename it, then run the command again`,
    );
  };
  write(passphraseFile(directory, stack), passphrase, (bytes) =>
    readingsOf(bytes).includes(passphrase),
  );
  write(identityFile(directory), identity, (bytes) =>
    decodeLossy(bytes).split(/\r?\n/).includes(identity),
  );
  replaceFile(sheetFile(directory, stack), formatSheet(sheet), privateMode);
}

/** `npm install` has written them into the empty folder. */
const ofInstallation = ["package.json", "package-lock.json"];

interface WriteRequest extends Omit<FetchRequest, "at"> {
  /** An earlier run has restored `.npmrc`, and the owner may have corrected it since. */
  readonly keepsNpmrc?: boolean;
  /** Runs after `.npmrc` is restored, and before any other file. */
  readonly beforeWriting?: () => void;
}

/** Writes the project of an authenticated backup, and the keys of the sheet. After an interruption, run it again. */
export function writeFetchedProject(
  place: Place,
  archive: Archive,
  { sheet, replaces, keepsNpmrc = false, beforeWriting }: WriteRequest,
): void {
  const [{ directory }, log] = [place, place.terminal.print];
  const saved = filesToWrite(withRunningRelease(place, archive));
  const wanted = withoutEdited(place, saved).filter(({ name }) => name !== npmrcName);
  const exists = (name: string): boolean => existsSync(path.join(directory, name));
  const isNew = !wanted.some(({ name }) => isProjectFile(name) && exists(name));
  const differing = wanted
    .filter(({ name }) => exists(name) && !(isNew && ofInstallation.includes(name)))
    .filter(({ name, bytes }) => !readFileSync(path.join(directory, name)).equals(bytes));
  if (differing.length > 0 && !replaces) {
    throw new BackupError(
      `${differing.map(({ name }) => name).join(", ")}: exist, and differ from the backup. Nothing was changed`,
      "use an empty folder, or add --replace",
    );
  }
  if (!keepsNpmrc) restoreNpmrc(place, archive);
  beforeWriting?.();
  writeKeys(place, sheet);
  for (const { name, bytes, mode } of wanted) replaceFile(path.join(directory, name), bytes, mode);
  log(`${saved.length} files are restored, and keys/ has the keys of the sheet`);
  for (const name of archive.content?.omitted ?? []) log(`warning: ${name}: is not in the backup`);
}

/** Records that the owner has the sheet, and warns of a folder of the lost machine that `hybrid init` has written into `backup.yaml`. */
export async function finishFetch(
  { directory, terminal, open }: Place & Pick<StackContext, "open">,
  { stack, version }: Sheet,
): Promise<void> {
  // The doctor only asks for a new sheet if this fails.
  await recordSheet(open({ directory, stack }), version).catch(() => undefined);
  const remote =
    (await stackSettings(directory, stack, "list").catch(() => undefined))?.remote ?? "";
  if (!path.isAbsolute(remote) || remote === localRemote(directory) || existsSync(remote)) return;
  terminal.print(
    `warning: backup.yaml: remote: this machine has no folder ${remote}. Fix: remove the line`,
  );
}
