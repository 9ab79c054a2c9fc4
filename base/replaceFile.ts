import { randomBytes } from "node:crypto";
import {
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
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

/** Follows links, also to a file that does not exist yet, but not to a device. */
function targetOf(file: string): string {
  const found = statSync(file, { throwIfNoEntry: false });
  if (found !== undefined) return found.isFile() ? realpathSync.native(file) : file;
  if (lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return file;
  return targetOf(path.resolve(realpathSync.native(path.dirname(file)), readlinkSync(file)));
}

/**
 * Writes a file completely or not at all, also beside another writer. The next call removes what a killed one has left.
 * A link to the file stays a link.
 *
 * @throws FixableError if the file was not written
 */
export function replaceFile(file: string, content: string | Buffer, mode = 0o644): void {
  try {
    mkdirSync(path.dirname(file), { recursive: true });
    const target = targetOf(file);
    const unfinished = `${target}.hybrid-${process.pid}-${randomBytes(4).toString("hex")}`;
    removeLeftovers(target);
    try {
      writeFileSync(unfinished, content, { mode, flag: "wx", flush: true });
      renameSync(unfinished, target);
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
