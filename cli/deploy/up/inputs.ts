import { readdirSync } from "node:fs";
import path from "node:path";
import { withFilesBeside } from "../../../config/file/filesBeside";
import { features } from "../../../platform/features";
import { programFiles } from "../../backups/state/projectContent";
import { checksumOf } from "../../base/files/checksum";
import { tryRead } from "../../base/files/tryRead";
import { readStack } from "../../stack/readStack";

/*
 * A deployment runs the program again. It does what its preview showed if both have the same inputs.
 * `pulumi up --plan` would check that, but it stops halfway when a provider completes a value that was unknown.
 */

/** A digest of each input by its name. */
export type Inputs = ReadonlyMap<string, string>;

/** Output, and packages. The lock file stands for the packages. */
const otherFolder = /^(\..*|node_modules|bin|dist|coverage)$/;
/** The code in `custom/` can read any file beside it. */
const programFile = /\.([cm]?[jt]s|ya?ml)$|^package(-lock)?\.json$|^custom\//;

const filesBelow = (directory: string, folder = ""): readonly string[] =>
  readdirSync(path.join(directory, folder), { withFileTypes: true }).flatMap((entry) => {
    const name = path.posix.join(folder, entry.name);
    if (!entry.isDirectory()) return programFile.test(name) ? [name] : [];
    return otherFolder.test(entry.name) ? [] : filesBelow(directory, name);
  });

/** The project's code, its stack files, and the files that the stack file names. */
export function projectInputs(directory: string, stack: string): Inputs {
  const { sections } = readStack(directory, stack, features);
  const names = [
    ...filesBelow(directory),
    ...programFiles(directory, stack),
    ...Object.keys(withFilesBeside(directory, sections).texts),
  ];
  return new Map(
    names.map((name) => [name, checksumOf(tryRead(path.join(directory, name)) ?? "")]),
  );
}

/** The inputs that were changed, added or removed. */
export const changedInputs = (before: Inputs, after: Inputs): readonly string[] =>
  [...new Set([...before.keys(), ...after.keys()])].filter(
    (name) => before.get(name) !== after.get(name),
  );
