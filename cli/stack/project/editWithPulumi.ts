import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../../base/fixableError";
import { replaceFile } from "../../../base/replaceFile";
import { withTemporaryFolder } from "../../../base/temporaryFolder";
import { rewriteFile } from "../../base/files/newFile";
import type { StackContext } from "../context";
import { stackFileOf } from "./pulumiFiles";

/**
 * Changes the stack file with `pulumi config`, completely or not at all. Pulumi writes in place, so it gets a copy.
 *
 * @param edit passes these options to each `pulumi config`, and throws if one fails
 */
export function editWithPulumi(
  { directory, stack }: Pick<StackContext, "directory" | "stack">,
  edit: (onCopy: readonly string[]) => Promise<void>,
): Promise<void> {
  const name = stackFileOf(directory, path.basename(stack));
  const file = path.join(directory, name);
  return withTemporaryFolder("edit", async (folder) => {
    // Pulumi writes the file of a stack only when it has a value to store.
    const read = (): Buffer => (existsSync(file) ? readFileSync(file) : Buffer.alloc(0));
    const [copy, before] = [path.join(folder, name), read()];
    replaceFile(copy, before);
    await edit(["--config-file", copy]);
    const after = readFileSync(copy);
    if (after.equals(before)) return;
    if (!read().equals(before)) {
      throw new FixableError(
        `${name}: changed during this run, and was not written`,
        "run the command again",
      );
    }
    if (existsSync(file)) rewriteFile(file, after);
    else replaceFile(file, after);
  });
}
