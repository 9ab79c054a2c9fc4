import path from "node:path";
import { type Json, mergeJson, objectAt, textAt, tryParseJson } from "../../../base/json";
import { isOlder } from "../../../base/versions";
import { tryReadJson } from "../../base/files/tryRead";
import type { StackContext } from "../../stack/context";
import type { Archive } from "./archive";
import { hybridSource, runningVersion } from "./hybridSource";

type Project = Pick<Archive, "files" | "content">;

export const isOlderThanRunning = ({ content }: Project): boolean =>
  content !== undefined && isOlder(content.hybrid.version, runningVersion());

const sectionOf = (manifest: Json | undefined): string | undefined =>
  ["dependencies", "devDependencies"].find((key) => textAt(manifest, key, "hybrid") !== "");

/** An authenticated project with the release of this folder in place of that of its backup, if that is older. Its own packages stay. */
export function withRunningRelease(
  { directory, terminal }: Pick<StackContext, "directory" | "terminal">,
  project: Project,
): Project {
  const { content } = project;
  if (content === undefined || !isOlderThanRunning(project)) return project;
  const { "package.json": manifest, "package-lock.json": lock, ...files } = content.files;
  const [saved = {}, savedLock = {}] = [manifest, lock].map((file) =>
    objectAt(tryParseJson(Buffer.from(file?.base64 ?? "", "base64").toString())),
  );
  const own = tryReadJson(path.join(directory, "package.json"));
  const [from, to] = [sectionOf(own), sectionOf(saved)];
  if (from === undefined && !hybridSource(directory).isClone) return project;
  terminal.print(
    `hybrid ${runningVersion()} stays installed; the backup is of ${content.hybrid.version}`,
  );
  // The package files of a clone belong to its release.
  if (from === undefined || to === undefined) return { ...project, content: { ...content, files } };
  const dependency = { [to]: { hybrid: textAt(own, from, "hybrid") } };
  // `npm install` resolves the conflicts, and removes what only the replaced release needs.
  const { "node_modules/hybrid": _replaced, ...locked } = objectAt(savedLock, "packages");
  const packages = {
    ...locked,
    ...objectAt(tryReadJson(path.join(directory, "package-lock.json")), "packages"),
    "": mergeJson(objectAt(locked, ""), dependency),
  };
  const fileOf = (json: Json) => ({
    base64: Buffer.from(`${JSON.stringify(json, null, 2)}\n`).toString("base64"),
    isExecutable: false,
  });
  const merged = {
    "package.json": fileOf(mergeJson(saved, dependency)),
    ...(lock && { "package-lock.json": fileOf({ ...savedLock, packages }) }),
  };
  return { ...project, content: { ...content, files: { ...files, ...merged } } };
}
