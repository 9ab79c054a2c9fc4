import { cpSync, existsSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import path from "node:path";
import { runSync } from "../../../base/processes";
import { CannotRunError } from "./cannotRunError";

export const releaseCommits = {
  "0.2.0": "f4e3235",
  "0.3.0": "f328bef9",
  "0.4.0": "2984b9e6",
  "0.5.0": "b0135dea",
  "0.6.0": "fe4f3618",
  "0.7.0": "50898b88",
  "0.8.0": "09aa349a",
} as const;

export const lastRelease = "0.8.0";

/** The commit of the last release. */
export const releaseCommit: string = releaseCommits[lastRelease];

/** Up to 0.7.0, the Go modules are in `tools/` itself. */
function goFolder(release: string): string {
  const folder = path.join(release, "tools", "go");
  return existsSync(folder) ? folder : path.dirname(folder);
}

/** Unpacks the sources of a release. They run with the packages and tools of this checkout. */
export function checkOutRelease(root: string, directory: string, commit: string): void {
  mkdirSync(directory, { recursive: true });
  const script = 'set -o pipefail; git archive "$0" | tar -x -C "$1"';
  if (runSync("bash", ["-c", script, commit, directory], { cwd: root }).code !== 0) {
    throw new CannotRunError(
      `commit ${commit}: not in this checkout. Fix: use a Git clone, after 'git fetch --unshallow'`,
    );
  }
  for (const name of ["node_modules", "package-lock.json", ".tools"]) {
    rmSync(path.join(directory, name), { force: true });
    symlinkSync(path.join(root, name), path.join(directory, name));
  }
  // With its own modules, the release would build other versions, and link them into the shared `.tools`.
  for (const name of ["pulumi", "kubernetes", "etcd", "talos-config", "helm", "gateway-api"]) {
    const target = path.join(goFolder(directory), name);
    rmSync(target, { recursive: true, force: true });
    cpSync(path.join(root, "tools", "go", name), target, {
      recursive: true,
      preserveTimestamps: true,
    });
  }
}

/** The last release for a benchmark. It keeps its shortcuts with the SDK of this checkout. */
export function checkOutBaseline(root: string, directory: string): void {
  checkOutRelease(root, directory, releaseCommit);
  const file = path.join(directory, "tools", "loader", "testedSdk.js");
  rmSync(file);
  symlinkSync(path.join(root, "tools", "loader", "testedSdk.js"), file);
}
