import path from "node:path";
import { isTaken } from "../../base/files/newFile";
import type { StackContext } from "../../stack/context";
import { privateMode } from "../../stack/keysFolder";
import { editableNpmrc, npmrcName, withMissingSettings } from "../../stack/project/npmrc";
import type { Archive } from "./archive";
import { replaceFile } from "../../../base/replaceFile";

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
  if (!isTaken(file)) {
    replaceFile(file, saved, privateMode);
    return;
  }
  const own = editableNpmrc(directory);
  if (own === undefined) {
    terminal.print(
      `${npmrcName}: is a link, unreadable or not UTF-8, so it is kept, without the settings of the backup`,
    );
    return;
  }
  const merged = withMissingSettings(own, saved);
  if (merged.equals(own)) return;
  replaceFile(file, merged, privateMode);
  terminal.print(`${npmrcName}: keeps its lines, and gets the other settings of the backup`);
}
