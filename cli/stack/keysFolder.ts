import { mkdirSync } from "node:fs";
import path from "node:path";
import { createFile } from "../base/files/newFile";
import { keysFolder } from "./passphrase";

export const privateMode = 0o600;

/** The folder ignores itself, whatever the `.gitignore` of the project says. */
export function createPrivateFolder(folder: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  createFile(path.join(folder, ".gitignore"), "*\n");
}

export function createKeysFolder(directory: string): void {
  createPrivateFolder(path.join(directory, keysFolder));
}
