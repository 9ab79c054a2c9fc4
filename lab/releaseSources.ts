import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import path from "node:path";
import { runSync } from "../config/processes";
import { CannotRunError } from "./drills/drill";

/** Release 0.2.0. */
export const releaseCommit = "f4e3235";

/** Unpacks the sources of the release. They run with the packages and tools of this checkout. */
export function checkOutRelease(root: string, directory: string): void {
  mkdirSync(directory, { recursive: true });
  const script = 'set -o pipefail; git archive "$0" | tar -x -C "$1"';
  if (runSync("bash", ["-c", script, releaseCommit, directory], { cwd: root }).code !== 0) {
    throw new CannotRunError(
      `commit ${releaseCommit}: not in this checkout. Fix: use a Git clone, after 'git fetch --unshallow'`,
    );
  }
  for (const name of ["node_modules", "package-lock.json", ".tools"]) {
    rmSync(path.join(directory, name), { force: true });
    symlinkSync(path.join(root, name), path.join(directory, name));
  }
}
