import { lstatSync } from "node:fs";
import path from "node:path";
import { replaceFile } from "../../base/files/newFile";
import { tryRead } from "../../base/files/tryRead";
import type { StackContext } from "../../stack/context";
import { privateMode } from "../../stack/keysFolder";
import { npmrcName, withMissingSettings } from "../../stack/project/npmrc";
import type { Archive } from "./archive";

/**
 * Restores `.npmrc` as a private file, because it can hold a token. A file that exists is how this machine reaches
 * its registry. So it keeps its lines, and gets only the other settings of the backup.
 */
export function restoreNpmrc(
  { directory, terminal }: Pick<StackContext, "directory" | "terminal">,
  { content }: Pick<Archive, "content">,
): void {
  const savedFile = content?.files[npmrcName];
  if (savedFile === undefined) return;
  const saved = Buffer.from(savedFile.base64, "base64");
  const file = path.join(directory, npmrcName);
  const status = lstatSync(file, { throwIfNoEntry: false });
  if (status === undefined) {
    replaceFile(file, saved, privateMode);
    return;
  }
  // A link can lead to the settings of other projects.
  const own = status.isFile() ? tryRead(file) : undefined;
  if (own === undefined) {
    terminal.print(
      `${npmrcName}: is a link or unreadable, so it is kept, without the settings of the backup`,
    );
    return;
  }
  const merged = withMissingSettings(own, saved);
  if (merged.equals(own)) return;
  replaceFile(file, merged, privateMode);
  terminal.print(`${npmrcName}: keeps its lines, and gets the other settings of the backup`);
}
