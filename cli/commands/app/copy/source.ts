import { existsSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { shellWord } from "../../../../base/shell";
import { formatValue } from "../../../../config/problems/problem";
import { UsageError } from "../../../base/command/exitCodes";
import type { PipedProgram } from "./streams";

const tar = (directory: string) =>
  ["tar", "--numeric-owner", "-C", directory, "-cf", "-", "."] as const;

/** A disk that is not mounted leaves only its mount point. */
export const emptySource = (source: string): UsageError =>
  new UsageError(
    `<source>: expected a directory with files, got ${formatValue(source)}, which has none. Nothing has changed`,
    "correct the path, or mount its disk",
  );

function mayHaveFiles(directory: string): boolean {
  try {
    return readdirSync(directory, { withFileTypes: true })
      .filter(({ name }) => name !== "lost+found")
      .some((entry) => !entry.isDirectory() || mayHaveFiles(path.join(directory, entry.name)));
  } catch {
    // The copy reports it.
    return true;
  }
}

/**
 * The program that writes a directory of this machine, or of another one, as an archive.
 *
 * @throws UsageError
 */
export function archiverOf(source: string): PipedProgram {
  const failure = (reason: string): Error =>
    new Error(
      `${source}: cannot be read completely, so nothing has changed: ${reason}\nFix: stop the old container, and copy as a user who can read all files, such as root`,
    );
  if (existsSync(source) && statSync(source).isDirectory()) {
    if (!mayHaveFiles(source)) throw emptySource(source);
    // Otherwise macOS adds a file with the attributes of each file.
    return { command: tar(path.resolve(source)), env: { COPYFILE_DISABLE: "1" }, failure };
  }
  const [, host, directory = ""] = /^((?:\w[\w.-]*@)?\w[\w.-]*):(?:~\/)?(.+)$/s.exec(source) ?? [];
  if (host !== undefined)
    return { command: ["ssh", "--", host, tar(directory).map(shellWord).join(" ")], failure };
  const fix = existsSync(source)
    ? "unpack an archive first; for a dump, add --database"
    : "correct the path";
  throw new UsageError(
    `<source>: expected a directory or host:directory, got ${formatValue(source)}`,
    fix,
  );
}
