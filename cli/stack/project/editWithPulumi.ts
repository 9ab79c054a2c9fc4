import { readFileSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../../base/fixableError";
import { replaceFile } from "../../../base/replaceFile";
import { withTemporaryFolder } from "../../../base/temporaryFolder";
import { type Change, typeOption } from "../../../config/problems/fix";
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
    const [copy, before] = [path.join(folder, name), readFileSync(file)];
    replaceFile(copy, before);
    await edit(["--config-file", copy]);
    const after = readFileSync(copy);
    if (after.equals(before)) return;
    if (!readFileSync(file).equals(before)) {
      throw new FixableError(
        `${name}: changed during this run, and was not written`,
        "run the command again",
      );
    }
    rewriteFile(file, after);
  });
}

function configArguments({ path: key, value }: Change): readonly [verb: string, ...string[]] {
  if (value === undefined) return ["rm", "--path", `hybrid:${key}`];
  return [
    "set",
    "--path",
    "--plaintext",
    ...typeOption(value).split(" ").filter(Boolean),
    // A certificate starts with hyphens.
    ...(`${value}`.startsWith("-") ? ["--"] : []),
    `hybrid:${key}`,
    `${value}`,
  ];
}

/** Makes all these changes of the stack file, or none. */
export async function changeSettings(
  context: Pick<StackContext, "directory" | "stack" | "pulumi">,
  changes: readonly Change[],
): Promise<void> {
  if (changes.length === 0) return;
  await editWithPulumi(context, async (onCopy) => {
    for (const [verb, ...args] of changes.map(configArguments))
      await context.pulumi.runOrFail(["config", verb, ...onCopy, ...args]);
  });
}
