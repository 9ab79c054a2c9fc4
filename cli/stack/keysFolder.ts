import { mkdirSync } from "node:fs";
import path from "node:path";
import { ignoreFolder } from "../base/files/newFile";
import { keysFolder } from "./passphrase";

export const privateMode = 0o600;

export function createPrivateFolder(folder: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  ignoreFolder(folder);
}

export function createKeysFolder(directory: string): void {
  createPrivateFolder(path.join(directory, keysFolder));
}
