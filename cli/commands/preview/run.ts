import path from "node:path";
import { run as runProgram } from "../../../config/processes";
import { packageDirectory } from "../../../config/root";
import type { Invocation } from "../../stack/command";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import { checkPolicyConfigFiles } from "./policyConfigFile";
import { livePreview, preview, type PreviewRequest } from "./previewStack";

type Options = Readonly<Record<"live" | "diff" | "json" | "skipTypes", boolean>>;

/** Previews a stack, and prints the duration. @returns the exit code of `pulumi preview` */
export async function timedPreview(request: PreviewRequest, isLive: boolean): Promise<number> {
  checkPolicyConfigFiles(request.options);
  const start = performance.now();
  const code = await (isLive ? livePreview(request) : preview(request));
  const seconds = (performance.now() - start) / 1_000;
  // Standard output can be JSON for another program. A rejected preview ends with its findings.
  if (code === 0) process.stderr.write(`preview of ${request.stack}: ${seconds.toFixed(1)} s\n`);
  return code;
}

/** Only a clone has the compiler. */
async function hasTypeErrors(directory: string): Promise<boolean> {
  if (directory !== packageDirectory) return false;
  const PATH = [path.join(directory, "node_modules", ".bin"), process.env["PATH"]].join(":");
  const { code } = await runProgram(path.join(directory, "tools", "programTypes.sh"), [], {
    env: { ...process.env, PATH },
    stdio: ["ignore", "inherit", "inherit"],
    interrupts: "group",
  });
  return code !== 0;
}

export async function run(invocation: Invocation<Options>): Promise<number> {
  const { directory, stack, args, options, interruption } = invocation;
  const [first = "-"] = args;
  if (!first.startsWith("-")) {
    throw new UsageError(
      `arguments: expected options of pulumi preview, got "${first}". Fix: select a stack with --stack <name>`,
    );
  }
  if (!options.skipTypes && (await hasTypeErrors(directory))) return exitCodes.failure;
  const flags = (["diff", "json"] as const).flatMap((name) => (options[name] ? `--${name}` : []));
  const request = { root: directory, stack, options: [...flags, ...args], interruption };
  return (await timedPreview(request, options.live)) === 0 ? exitCodes.success : exitCodes.failure;
}
