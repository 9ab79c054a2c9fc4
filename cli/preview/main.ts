import { projectDirectory } from "../../config/root";
import { StackFileError, stackNames } from "../../config/stackFile";
import { runMain } from "../base/command/runMain";
import { useStoredPassphrase } from "../stack/passphrase";
import { timedPreview } from "../commands/preview/run";

/*
 * Alias of `hybrid preview`: `node start.js cli/preview/main.ts <stack> [--live] [option of pulumi preview…]`.
 * Its exit code is that of Pulumi, or 2 for a stack file that cannot be read.
 */

function main([stack, ...words]: readonly string[]): Promise<number> {
  const root = projectDirectory();
  if (stack === undefined || stack.startsWith("-")) {
    throw new StackFileError(
      `stack: missing. Fix: hybrid preview --stack <name>, with one of ${stackNames(root).join(", ")}`,
    );
  }
  useStoredPassphrase(stack);
  const options = words.filter((word) => word !== "--live");
  return timedPreview({ root, stack, options }, words.includes("--live"));
}

runMain(
  () => main(process.argv.slice(2)),
  (error) => (error instanceof StackFileError ? 2 : 1),
);
