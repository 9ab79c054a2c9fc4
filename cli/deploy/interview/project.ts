import { existsSync } from "node:fs";
import path from "node:path";
import { packageDirectory, projectDirectory } from "../../../base/root";
import { parseYaml } from "../../../config/file/yamlText";
import { ensureIdentity } from "../../backups/keys";
import { localRemote } from "../../backups/state/settings";
import { UsageError } from "../../base/command/exitCodes";
import { createFile, isTaken, rewriteFile } from "../../base/files/newFile";
import { unignoredIn } from "../../stack/project/ignoredFiles";
import {
  allowedGit,
  allowGitSetting,
  editableNpmrc,
  npmrcName,
  withMissingSettings,
} from "../../stack/project/npmrc";
import { projectFiles } from "../../stack/project/templates";
import { readLossy } from "../../../base/text";

/** YAML includes JSON, so this reads `package.json` too. */
const valueIn = (file: string, key: string): unknown =>
  existsSync(file) ? parseYaml(readLossy(file)).document.get(key) : undefined;

/** The folder in which npm has installed the package, or the project around the working directory. */
export function locateProject(typedIn: string): string {
  const around = projectDirectory();
  const isInside =
    isTaken(path.join(around, "Pulumi.yaml")) && typedIn.startsWith(around + path.sep);
  const directory = isInside && !isTaken(path.join(typedIn, "package.json")) ? around : typedIn;
  if (existsSync(path.join(directory, "package.json"))) return directory;
  throw new UsageError(
    `package.json: not found in ${directory}`,
    "change into the folder in which you installed the package",
  );
}

/** @throws UsageError if the folder has a Pulumi project with another name */
export function refuseOtherProject(directory: string, expected: string): void {
  const name = valueIn(path.join(directory, "Pulumi.yaml"), "name");
  if (name === undefined || name === expected || directory === packageDirectory) return;
  throw new UsageError(
    `Pulumi.yaml: belongs to another project, ${JSON.stringify(name)}`,
    "install the package in an empty folder",
  );
}

/** The result of `locateProject`, if the files of `hybrid init` can run there. */
export function findProject(typedIn: string): string {
  const directory = locateProject(typedIn);
  if (valueIn(path.join(directory, "package.json"), "type") === "module") {
    throw new UsageError(
      'package.json: expected CommonJS, got "type": "module"',
      "npm pkg delete type",
    );
  }
  refuseOtherProject(directory, "hybrid");
  return directory;
}

export interface Written {
  readonly created: readonly string[];
  /** What the owner must add to files that existed. */
  readonly todos: readonly string[];
}

function todoFor(directory: string, name: string): readonly string[] {
  if (name === npmrcName) {
    return ["root", "all"].includes(allowedGit(directory) ?? "")
      ? []
      : [
          `${name} was kept. For 'npm ci' to install hybrid from Git, set ${allowGitSetting} in it, and save it as UTF-8.`,
        ];
  }
  const file = path.join(directory, name);
  const text = existsSync(file) ? readLossy(file).replaceAll("\r\n", "\n") : "";
  if (name === ".gitignore") {
    const lacking = unignoredIn(directory);
    return lacking.length === 0
      ? []
      : [`.gitignore was kept. Add these lines: ${lacking.join(" ")}`];
  }
  if (name === "plan-guard.yaml" || name === "renovate.json") return [];
  // Owners edit these files. Without the package's name, one belongs to something else.
  if (text.includes("hybrid")) return [];
  return [`${name} was kept, but does not use hybrid. Move it away, and run 'hybrid init' again.`];
}

/** Adds our setting to an owner's `.npmrc` that lacks its key. @returns whether it was written */
function completeNpmrc(directory: string): boolean {
  const own = editableNpmrc(directory);
  if (own === undefined || allowedGit(directory) !== undefined) return false;
  const completed = withMissingSettings(own, Buffer.from(allowGitSetting));
  rewriteFile(path.join(directory, npmrcName), completed);
  return true;
}

/** Writes the files of a project that are missing. A clone has its own. */
export function writeProjectFiles(directory: string): Written {
  if (directory === packageDirectory) return { created: [], todos: [] };
  const files = Object.entries(projectFiles);
  const created = files.filter(([name, text]) => createFile(path.join(directory, name), text));
  const completed = completeNpmrc(directory) ? [`${allowGitSetting} into ${npmrcName}`] : [];
  return {
    created: [...created.map(([name]) => name), ...completed],
    todos: files.flatMap(([name]) => todoFor(directory, name)),
  };
}

/** Generates the age identity, unless the backups have a recipient, and writes `backup.yaml`, unless it exists. */
export async function writeBackupSettings(directory: string): Promise<void> {
  const file = path.join(directory, "backup.yaml");
  if (existsSync(file) && /^[^#\n]*age1/m.test(readLossy(file))) return;
  const recipient = await ensureIdentity(directory);
  const remote = `remote: ${JSON.stringify(localRemote(directory))}`;
  const lines = [
    "# Where 'hybrid up' stores encrypted backups of the state. A folder is lost with this machine:",
    "# replace it by a remote of 'rclone config', such as gdrive:hybrid-state.",
    remote,
    "# Public age keys. keys/age-identity.txt is the private key of the first one.",
    "recipients:",
    `  - ${recipient}`,
  ];
  createFile(file, `${lines.join("\n")}\n`);
}
