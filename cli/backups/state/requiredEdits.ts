import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { removedImports } from "../../../migrations/project/removedImports";
import { checksumOf } from "../../base/files/checksum";
import { tryRead } from "../../base/files/tryRead";
import { BackupError } from "../../stack/bucket/backupError";
import type { StackContext } from "../../stack/context";
import { projectContent } from "./projectContent";
import { projectImports, publicModules } from "./projectImports";
import { replaceFile } from "../../../base/replaceFile";

/* The edits that a restored project needs before it runs with this release. */

/** Has a line for each file of the project when a restore stopped, and a marked one for each file that it named. */
const recordOf = (directory: string): string => path.join(directory, ".tools", "restore-edits");

const recordedLines = (directory: string): readonly string[] =>
  (tryRead(recordOf(directory))?.toString() ?? "").split("\n");

interface ProjectFile {
  readonly name: string;
  readonly bytes: Buffer;
}

const lineOf = ({ name, bytes }: ProjectFile): string => `${checksumOf(bytes)} ${name}`;
const namedLineOf = (file: ProjectFile): string => `named ${lineOf(file)}`;

/**
 * @param further lines for the refusal
 * @throws BackupError that names each removed import of the project, with its file and its replacement
 */
export function requireCurrentImports(directory: string, further: readonly string[] = []): void {
  const modules = publicModules();
  const found = [...projectImports(directory)].flatMap(([name, imports]) =>
    removedImports(name, imports, modules).map((removed) => ({ name, ...removed })),
  );
  if (found.length === 0) return;
  const fileOf = (name: string) => ({ name, bytes: readFileSync(path.join(directory, name)) });
  const named = found.map(({ name }) => name);
  const lines = [
    ...recordedLines(directory),
    ...[...named, ...Object.keys(projectContent(directory).files)].map(fileOf).map(lineOf),
    ...named.map(fileOf).map(namedLineOf),
  ];
  replaceFile(recordOf(directory), [...new Set(lines)].join("\n"));
  throw new BackupError(
    [
      "The project does not run with this release of hybrid. The state and the cluster were not changed.",
      ...found.map(({ name, problem, fix }) => `  ${name}: ${problem}. Fix: ${fix}`),
      ...further.map((line) => `  ${line}`),
      "After these edits, run the command again. It keeps them.",
    ].join("\n"),
  );
}

/** Whether a restore has asked for an edit of these files of a backup. That edit can extend to other and new files. */
export function needsEdits(directory: string, files: readonly ProjectFile[]): boolean {
  const recorded = recordedLines(directory);
  return files.some((file) => recorded.includes(namedLineOf(file)));
}

/** The files of a backup without those that the owner has edited after `requireCurrentImports`. */
export function withoutEdited<File extends ProjectFile>(
  { directory, terminal }: Pick<StackContext, "directory" | "terminal">,
  files: readonly File[],
): readonly File[] {
  if (!needsEdits(directory, files)) return files;
  const recorded = recordedLines(directory);
  const edited = files.filter((file) => {
    const own = path.join(directory, file.name);
    return (
      recorded.includes(lineOf(file)) && existsSync(own) && !readFileSync(own).equals(file.bytes)
    );
  });
  for (const { name } of edited)
    terminal.print(`${name}: keeps your edit. To get that of the backup, delete the file`);
  return files.filter((file) => !edited.includes(file));
}
