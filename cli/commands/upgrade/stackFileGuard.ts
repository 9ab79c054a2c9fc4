import { isDeepStrictEqual } from "node:util";
import { withFilesBeside } from "../../../config/file/filesBeside";
import { settingsPlace } from "../../../config/problems/wording";
import { readStack } from "../../stack/readStack";

/**
 * Each Pulumi run of an upgrade reads the stack file again, without a question or the version guard.
 *
 * @returns a function that throws if the settings have changed since this call
 */
export function guardStackFile(root: string, stack: string): () => void {
  const read = (): unknown => withFilesBeside(root, readStack(root, stack).sections).sections;
  const planned = read();
  return () => {
    if (isDeepStrictEqual(read(), planned)) return;
    throw new Error(
      `${settingsPlace(stack)} has changed since the plan, or a file that it names has. This needs a new preview.`,
    );
  };
}
