import { appendFileSync, existsSync } from "node:fs";
import path from "node:path";
import { readLossy } from "../../../base/text";
import { projectFiles } from "./templates";

const name = ".gitignore";

/** The lines of our `.gitignore` that the one of a project lacks. */
export function unignoredIn(directory: string): readonly string[] {
  const file = path.join(directory, name);
  const present = (existsSync(file) ? readLossy(file) : "").split("\n").map((line) => line.trim());
  const lines = projectFiles[name]?.split("\n") ?? [];
  return lines.filter((line) => /^[^#]/.test(line) && !present.includes(line));
}

/**
 * Keeps the credentials and the backups that commands write out of Git, in a project that `hybrid init` has not written.
 *
 * @returns whether the file has changed
 */
export function ignoreOwnFiles(directory: string): boolean {
  const lines = unignoredIn(directory);
  const text = ["", "# The commands of hybrid write these. Some are secrets.", ...lines, ""].join(
    "\n",
  );
  if (lines.length > 0) appendFileSync(path.join(directory, name), text);
  return lines.length > 0;
}
