import { existsSync } from "node:fs";
import path from "node:path";
import { isPackage, packageDirectory } from "../../../base/root";

/** Whether a project has only installed the package. One of `hybrid init`, and a clone, also have a folder with the pack. */
export function isOrdinaryProject(directory: string): boolean {
  const has = (name: string): boolean => existsSync(path.join(directory, name));
  return !has("policies/start.js") && (isPackage || has("node_modules/hybrid"));
}

/** The folder of the policy pack: absolute, or relative to the project. */
export const packOf = (directory: string): string =>
  isOrdinaryProject(directory) ? path.join(packageDirectory, "policies") : "policies";
