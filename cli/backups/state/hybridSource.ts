import path from "node:path";
import { textAt } from "../../../base/json";
import { runSync } from "../../../base/processes";
import { packageDirectory } from "../../../base/root";
import { tryReadJson } from "../../base/files/tryRead";

/** How to install the same `hybrid` again. */
export interface HybridSource {
  readonly version: string;
  /** As `npm install` takes it, with the commit of a Git URL. Empty if it is unknown. */
  readonly source: string;
  /** Whether the project is a clone of `source`. */
  readonly isClone: boolean;
}

function ofClone(directory: string): string {
  const git = (...args: readonly string[]): string => {
    try {
      const { code, stdout } = runSync("git", ["-C", directory, ...args]);
      return code === 0 ? stdout.trim() : "";
    } catch {
      return "";
    }
  };
  const url = git("remote", "get-url", "origin");
  return url && `${url}#${git("rev-parse", "HEAD")}`;
}

/** The lock file has the commit, but npm writes an SSH URL into it that the owner may lack a key for. */
function ofPackage(directory: string): string {
  const manifest = tryReadJson(path.join(directory, "package.json"));
  const wanted =
    textAt(manifest, "dependencies", "hybrid") || textAt(manifest, "devDependencies", "hybrid");
  const lock = tryReadJson(path.join(directory, "package-lock.json"));
  const [, commit] = textAt(lock, "packages", "node_modules/hybrid", "resolved").split("#");
  return commit === undefined || wanted === "" ? wanted : `${wanted.replace(/#.*/, "")}#${commit}`;
}

export const runningVersion = (): string =>
  textAt(tryReadJson(path.join(packageDirectory, "package.json")), "version");

export function hybridSource(directory: string): HybridSource {
  const isClone = directory === packageDirectory;
  return {
    version: runningVersion(),
    source: isClone ? ofClone(directory) : ofPackage(directory),
    isClone,
  };
}
