import { projectDirectory } from "../../config/root";
import { StackFileError, stackNames } from "../../config/stackFile";
import { runMain } from "../shared/command";
import { checkPolicyConfigFiles } from "./policyConfigFile";
import { livePreview, preview } from "./previewStack";

/*
 * `make preview`, or `node start.js cli/preview/main.ts <stack> [option of pulumi preview…]`: previews a stack without
 * an account and without network, or with `--live` the changes to the running stack. Exit code 2: invalid stack file.
 */

async function main([stack, ...options]: readonly string[]): Promise<number> {
  const root = projectDirectory();
  if (stack === undefined || stack.startsWith("-")) {
    throw new StackFileError(
      `stack: missing. Fix: make preview STACK=<name>, with one of ${stackNames(root).join(", ")}`,
    );
  }
  checkPolicyConfigFiles(options);
  const start = performance.now();
  const isLive = options.includes("--live");
  const request = { root, stack, options: options.filter((option) => option !== "--live") };
  const code = await (isLive ? livePreview(request) : preview(request));
  const seconds = (performance.now() - start) / 1_000;
  // Standard output can be JSON for another program. A rejected preview ends with its findings.
  if (code === 0) process.stderr.write(`preview of ${stack}: ${seconds.toFixed(1)} s\n`);
  return code;
}

runMain(
  () => main(process.argv.slice(2)),
  (error) => (error instanceof StackFileError ? 2 : 1),
);
