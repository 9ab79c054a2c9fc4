import { projectDirectory } from "../../../config/base/root";
import { StackFileError, stackNames } from "../../../config/file/stackFile";
import { optionWords, runAlias } from "../../../cli/commandLine/alias";
import { timedPreview } from "../../../cli/commands/preview/run";

/*
 * Alias of `hybrid preview`: `node start.js cli/preview/main.ts <stack> [--live] [option of pulumi preview…]`.
 * Its exit code is that of Pulumi, or 2 for a stack file that cannot be read.
 */

function wordsOf([stack, ...words]: readonly string[]): readonly string[] {
  const root = projectDirectory();
  if (stack === undefined || stack.startsWith("-")) {
    throw new StackFileError(
      `stack: missing. Fix: hybrid preview --stack <name>, with one of ${stackNames(root).join(", ")}`,
    );
  }
  process.chdir(root);
  const options = optionWords({ stack, live: words.includes("--live") });
  return ["preview", ...options, "--", ...words.filter((word) => word !== "--live")];
}

runAlias(wordsOf, {
  overrides: { load: () => Promise.resolve({ run: timedPreview }) },
  errorCode: (error) => (error instanceof StackFileError ? 2 : 1),
});
