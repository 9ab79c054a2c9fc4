import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { removedImports } from "../../../migrations/project/removedImports";
import { checksumOf } from "../../base/files/checksum";
import { replaceFile } from "../../base/files/newFile";
import { tryRead } from "../../base/files/tryRead";
import { BackupError } from "../../stack/bucket/backupError";
import type { StackContext } from "../../stack/context";
import { projectImports, publicModules } from "./projectImports";

/* The edits that a restored project needs before it runs with this release. */

/** Has a line for each content of a file that the owner was asked to edit. */
const recordOf = (directory: string): string => path.join(directory, ".tools", "restore-edits");

const recordedLines = (directory: string): readonly string[] =>
  (tryRead(recordOf(directory))?.toString() ?? "").split("\n");

interface ProjectFile {
  readonly name: string;
  readonly bytes: Buffer;
}

const lineOf = ({ name, bytes }: ProjectFile): string => `${checksumOf(bytes)} ${name}`;

/**
 * @throws BackupError that names each removed import of the project, with its file and its replacement
 */
export function requireCurrentImports(directory: string): void {
  const modules = publicModules();
  const found = [...projectImports(directory)].flatMap(([name, imports]) =>
    removedImports(name, imports, modules).map((removed) => ({ name, ...removed })),
  );
  if (found.length === 0) return;
  const asked = found.map(({ name }) =>
    lineOf({ name, bytes: readFileSync(path.join(directory, name)) }),
  );
  replaceFile(
    recordOf(directory),
    [...new Set([...recordedLines(directory), ...asked])].join("\n"),
  );
  throw new BackupError(
    [
      "The project does not run with this release of hybrid. The state and the cluster were not changed.",
      ...found.map(({ name, problem, fix }) => `  ${name}: ${problem}. Fix: ${fix}`),
      "After these edits, run the command again. It keeps them.",
    ].join("\n"),
  );
}

/** The files of a backup without those that the owner has edited after `requireCurrentImports`. */
export function withoutEdited<File extends ProjectFile>(
  { directory, terminal }: Pick<StackContext, "directory" | "terminal">,
  files: readonly File[],
): readonly File[] {
  const asked = recordedLines(directory);
  const edited = files.filter((file) => {
    const own = path.join(directory, file.name);
    return asked.includes(lineOf(file)) && existsSync(own) && !readFileSync(own).equals(file.bytes);
  });
  for (const { name } of edited)
    terminal.print(`${name}: keeps your edit. To get that of the backup, delete the file`);
  return files.filter((file) => !edited.includes(file));
}
