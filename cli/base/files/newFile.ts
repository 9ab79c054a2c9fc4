import {
  chmodSync,
  lstatSync,
  mkdirSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";

/** Also true for a link without a target. */
export const isTaken = (file: string): boolean =>
  lstatSync(file, { throwIfNoEntry: false }) !== undefined;

/** Writes a file completely or not at all. The next call removes what a killed one has left. */
export function replaceFile(file: string, text: string | Buffer, mode = 0o644): void {
  const temporary = `${file}.hybrid-init`;
  mkdirSync(path.dirname(file), { recursive: true });
  rmSync(temporary, { force: true });
  writeFileSync(temporary, text, { mode, flag: "wx", flush: true });
  renameSync(temporary, file);
}

/** Writes a file unless it exists. @returns whether it was written */
export function createFile(file: string, text: string, mode?: number): boolean {
  if (isTaken(file)) return false;
  replaceFile(file, text, mode);
  return true;
}

/** Replaces the content of a file of the owner. It keeps its permissions, and a link to it stays a link. */
export function rewriteFile(file: string, text: string | Buffer): void {
  const target = realpathSync(file);
  const mode = statSync(target).mode & 0o777;
  replaceFile(target, text, mode);
  // The umask has applied to the new file.
  chmodSync(target, mode);
}
