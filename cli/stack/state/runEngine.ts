import { appendFileSync, mkdirSync } from "node:fs";
import path from "node:path";
import type { RunOptions, RunResult } from "../../../base/processes";
import { runPulumi } from "../../../base/pulumi/process";
import type { StackContext } from "../context";
import { packOf } from "../project/kind";
import { causeOf, EngineSteps } from "./engineOutput";

/** Options of a Pulumi run with the policy pack. */
export const policyPack = ({ directory }: Pick<StackContext, "directory">): readonly string[] => [
  "--policy-pack",
  packOf(directory),
];

export interface EngineContext extends Pick<StackContext, "run"> {
  /** Without it, Pulumi takes the selected stack. */
  readonly stack?: string;
  /** Receives the output of the engine. Only its owner can read it. */
  readonly logFile: string;
  /** Its current phase shows the resources that the engine waits for. */
  readonly progress?: StackContext["progress"] | undefined;
}

/** The log of a command, such as `up`, for a stack. */
export const logFileOf = (
  { directory, stack }: Pick<StackContext, "directory" | "stack">,
  command: string,
): string => path.join(directory, ".tools", "log", `${command}-${path.basename(stack)}.log`);

/**
 * Runs `pulumi up`, `preview`, `refresh` or `destroy`, whatever its exit code. Ctrl-C reaches the engine once,
 * and the result waits for its end. Not for commands that print secrets.
 */
export function runEngine(
  { stack, run, logFile, progress }: EngineContext,
  args: readonly string[],
  { onOutput, ...options }: RunOptions = {},
): Promise<RunResult> {
  mkdirSync(path.dirname(logFile), { recursive: true });
  appendFileSync(logFile, `$ pulumi ${args.join(" ")}\n`, { mode: 0o600 });
  const steps = new EngineSteps(progress?.isVerbose === false ? progress.say : undefined);
  return runPulumi(args, {
    stack,
    run,
    interrupts: "program",
    ...options,
    onOutput: (text) => {
      appendFileSync(logFile, text);
      steps.read(text);
      progress?.status(steps.status);
      progress?.log(text);
      onOutput?.(text);
    },
  });
}

/** The start of the message for a failed run: its cause, unless `--verbose` has shown it, and the log's path. */
export function engineFailure(
  command: string,
  { code, output }: Pick<RunResult, "code" | "output">,
  { logFile, progress }: Pick<EngineContext, "logFile" | "progress">,
): string {
  const cause = progress?.isVerbose === true ? "" : `${causeOf(output)}\n\n`;
  const relative = path.relative(".", logFile);
  const log = relative.startsWith("..") ? logFile : relative;
  return `${cause}'pulumi ${command}' failed with exit code ${code}. Its log is ${log}`;
}
