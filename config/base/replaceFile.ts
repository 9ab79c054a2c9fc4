import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { FixableError } from "./fixableError";
import { processExists } from "./processes";

/** The name of the file, and the process that writes it. */
const unfinishedName = /^(.+)\.hybrid-(\d+)-[0-9a-f]{8}$/;

function removeLeftovers(file: string): void {
  const folder = path.dirname(file);
  for (const entry of readdirSync(folder)) {
    const [, name, pid] = unfinishedName.exec(entry) ?? [];
    if (name === path.basename(file) && !processExists(Number(pid)))
      rmSync(path.join(folder, entry), { force: true });
  }
}

/**
 * Writes a file completely or not at all, also beside another writer. The next call removes what a killed one has left.
 *
 * @throws FixableError if the file was not written
 */
export function replaceFile(file: string, content: string | Buffer, mode = 0o644): void {
  const unfinished = `${file}.hybrid-${process.pid}-${randomBytes(4).toString("hex")}`;
  try {
    mkdirSync(path.dirname(file), { recursive: true });
    removeLeftovers(file);
    try {
      writeFileSync(unfinished, content, { mode, flag: "wx", flush: true });
      renameSync(unfinished, file);
    } finally {
      rmSync(unfinished, { force: true });
    }
  } catch (cause) {
    const { code = "" } = cause as NodeJS.ErrnoException;
    const fix = ["ENOSPC", "EDQUOT"].includes(code)
      ? "free some space on its disk"
      : "make its folder writable";
    throw new FixableError(`${file}: was not written, got the error ${code}`, fix, { cause });
  }
}
