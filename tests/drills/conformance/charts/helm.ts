import path from "node:path";
import { run, type RunOptions } from "../../../../base/processes";
import { toolDirectory } from "../../../../simulation/installation";

/**
 * Runs Helm, and returns its standard output.
 *
 * @throws Error with Helm's own message
 */
export async function helm(args: readonly string[], options: RunOptions): Promise<string> {
  const { code, stdout, stderr, isTimedOut } = await run(
    path.join(toolDirectory, "helm"),
    args,
    options,
  );
  options.signal?.throwIfAborted();
  if (code === 0) return stdout;
  if (isTimedOut) throw new Error(`no response within ${String(options.timeoutSeconds)} s`);
  throw new Error((stderr.split(/^Error: /m).at(-1) ?? "").trim());
}
