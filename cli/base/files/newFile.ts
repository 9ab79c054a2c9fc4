import { chmodSync, lstatSync, statSync } from "node:fs";
import path from "node:path";
import { replaceFile } from "../../../base/replaceFile";

/** Also true for a link without a target. */
export const isTaken = (file: string): boolean =>
  lstatSync(file, { throwIfNoEntry: false }) !== undefined;

/** Writes a file unless it exists. @returns whether it was written */
export function createFile(file: string, text: string, mode?: number): boolean {
  if (isTaken(file)) return false;
  replaceFile(file, text, mode);
  return true;
}

/** Replaces the content of a file of the owner. It keeps its permissions. */
export function rewriteFile(file: string, text: string | Buffer): void {
  const mode = statSync(file).mode & 0o777;
  replaceFile(file, text, mode);
  // The umask has applied to the new file.
  chmodSync(file, mode);
}

/** Lets a folder ignore itself, whatever the `.gitignore` of the project says. */
export function ignoreFolder(folder: string): void {
  createFile(path.join(folder, ".gitignore"), "*\n");
}
