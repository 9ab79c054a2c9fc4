import { lstatSync, readdirSync } from "node:fs";
import path from "node:path";
import { packageDirectory } from "../../../base/root";
import { tryRead } from "../../base/files/tryRead";
import { npmrcName } from "../../stack/project/npmrc";
import { projectFiles } from "../../stack/project/templates";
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

/** Git restores the other files of a clone. */
function namesIn(directory: string): readonly string[] {
  const ofPackage = (): readonly string[] => [
    ...Object.keys(projectFiles).filter((name) => name !== "Pulumi.yaml"),
    ...readdirSync(directory).filter((name) => /\.[cm]?[jt]s$/.test(name)),
    "policies",
  ];
  const names = [...ownFiles, "custom", ...(directory === packageDirectory ? [] : ofPackage())];
  return [...new Set(names.flatMap((name) => filesAt(directory, name)))];
}

/** The code and the settings of a project. Above the limit, it omits the largest files of its folders. */
export function projectContent(directory: string, limitBytes = projectLimitBytes): ProjectContent {
  const found = namesIn(directory)
    .map((name) => ({ name, status: lstatSync(path.join(directory, name)) }))
    .toSorted(
      (a, b) =>
        Number(a.name.includes("/")) - Number(b.name.includes("/")) ||
        a.status.size - b.status.size,
    );
  const files: Record<string, ProjectContent["files"][string]> = {};
  const omitted: string[] = [];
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
