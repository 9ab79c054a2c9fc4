import { existsSync, readdirSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

/**
 * The directory of a `file://` state backend; undefined for other backends.
 *
 * @param backendUrl the URL in the output of `pulumi whoami`; `file://~` after `pulumi login --local`
 */
export function backendDirectory(backendUrl: string): string | undefined {
  if (!backendUrl.startsWith("file://")) return undefined;
  return fileURLToPath(backendUrl.replace(/^file:\/\/~/, () => pathToFileURL(homedir()).href));
}

/** The paths of all lock or state files of a `file://` backend; none for other backends. */
export function backendFiles(backendUrl: string, folder: "locks" | "stacks"): readonly string[] {
  const backend = backendDirectory(backendUrl);
  if (backend === undefined) return [];
  const directory = path.join(backend, ".pulumi", folder);
  if (!existsSync(directory)) return [];
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => path.join(entry.parentPath, entry.name));
}
