import { type Dirent, lstatSync, readdirSync } from "node:fs";
import path from "node:path";
import { packageDirectory } from "../../../base/root";
import { staysInside } from "../../../config/file/projectFile";
import { tryRead } from "../../base/files/tryRead";
import { keysFolder } from "../../stack/passphrase";
import { isOrdinaryProject } from "../../stack/project/kind";
import { npmrcName } from "../../stack/project/npmrc";
import { projectFiles } from "../../stack/project/templates";
import { programOf } from "../../stack/readStack";
import type { ProjectContent } from "./archive";
import { hybridSource } from "./hybridSource";

/** Of all files of the project together. Each backup has a copy of them. */
export const projectLimitBytes = 20_000_000;

const ownFiles = [
  "index.ts",
  "package.json",
  "package-lock.json",
  npmrcName,
  "backup.yaml",
  "plan-guard.yaml",
];
const otherFolders = ["node_modules", ".git"];

function filesAt(directory: string, name: string): readonly string[] {
  const status = lstatSync(path.join(directory, name), { throwIfNoEntry: false });
  if (status === undefined || otherFolders.includes(path.basename(name))) return [];
  if (!status.isDirectory()) return [name];
  return readdirSync(path.join(directory, name)).flatMap((entry) =>
    filesAt(directory, `${name}/${entry}`),
  );
}

/** With the manifests of local packages, such as the SDKs of `pulumi package add`. */
const source = /\.[cm]?[jt]s$|(tsconfig.*|(^|\/)package)\.json$/;

/** What the commands and the compiler write, and the keys. */
const generatedFolder =
  /^(\..*|node_modules|backups|bin|coverage|dist|etcd-snapshots|export|keys)$/;

/** None of a folder that belongs to another user, such as the data of a container. */
function entriesAt(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

/** The sources of an own program. The compiler also needs those that have only types, and which no run loads. */
const sourcesBelow = (directory: string, folder = ""): readonly string[] =>
  entriesAt(path.join(directory, folder)).flatMap((entry) => {
    const name = path.posix.join(folder, entry.name);
    if (!entry.isDirectory()) return source.test(name) ? [name] : [];
    const isGenerated =
      folder === "" ? generatedFolder.test(name) : otherFolders.includes(entry.name);
    return isGenerated ? [] : sourcesBelow(directory, name);
  });

/** Git restores the other files of a clone. */
function namesIn(directory: string, used: readonly string[]): readonly string[] {
  const isOwnProgram = used.length > 0 || isOrdinaryProject(directory);
  const ofPackage = (): readonly string[] => [
    ...Object.keys(projectFiles).filter((name) => name !== "Pulumi.yaml"),
    ...(isOwnProgram
      ? sourcesBelow(directory)
      : readdirSync(directory).filter((name) => source.test(name))),
    "policies",
  ];
  const names = [
    ...ownFiles,
    "custom",
    ...used,
    ...(directory === packageDirectory ? [] : ofPackage()),
  ];
  return [...new Set(names.flatMap((name) => filesAt(directory, name)))];
}

/** The files that the program of a stack loads, reads or names, relative to the project. None with a stack file. */
export function programFiles(directory: string, stack: string): readonly string[] {
  try {
    return (programOf(directory, stack)?.files ?? []).map((file) => path.relative(directory, file));
  } catch {
    // A program that does not run must not prevent the backup of the state.
    return [];
  }
}

/** Whether a name is one of these, or below one. */
function isAmong(names: ReadonlySet<string>, name: string): boolean {
  const folder = path.dirname(name);
  return names.has(name) || (folder !== name && isAmong(names, folder));
}

/**
 * The code and the settings of a project. Above the limit, it omits the largest files of its folders, and those that
 * the program uses last.
 *
 * @param used the result of `programFiles`. A restore writes only into the project, and never into `keys/`
 */
export function projectContent(
  directory: string,
  used: readonly string[] = [],
  limitBytes = projectLimitBytes,
): ProjectContent {
  const isOutside = (name: string): boolean =>
    !staysInside(name) || `${name}/`.startsWith(`${keysFolder}/`);
  const [omitted, needed] = [used.filter(isOutside), new Set(used)];
  const rankOf = (name: string): number =>
    name.includes("/") ? 2 - Number(isAmong(needed, name)) : 0;
  const found = namesIn(
    directory,
    used.filter((name) => name !== "" && !isOutside(name)),
  )
    .map((name) => ({ name, rank: rankOf(name), status: lstatSync(path.join(directory, name)) }))
    .toSorted((a, b) => a.rank - b.rank || a.status.size - b.status.size);
  const files: Record<string, ProjectContent["files"][string]> = {};
  let free = limitBytes;
  for (const { name, status } of found) {
    // A link can lead to `keys/`.
    const fits = status.isFile() && status.size <= free;
    const content = fits ? tryRead(path.join(directory, name)) : undefined;
    if (content === undefined) {
      omitted.push(name);
      continue;
    }
    free -= content.length;
    files[name] = { base64: content.toString("base64"), isExecutable: (status.mode & 0o100) !== 0 };
  }
  return { hybrid: hybridSource(directory), files, omitted };
}

/** Why a backup lacks files. */
export const omissionRule = `it takes only files of the project outside ${keysFolder}/, no links, and at most ${projectLimitBytes / 1e6} MB`;

/** The files that the program of a stack needs, and that a backup would lack. */
export function missingProgramFiles(directory: string, stack: string): readonly string[] {
  const used = programFiles(directory, stack);
  if (used.length === 0) return [];
  const needed = new Set(used);
  return projectContent(directory, used).omitted.filter((name) => isAmong(needed, name));
}
