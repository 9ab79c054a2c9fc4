import path from "node:path";
import { run, type RunOptions, type RunResult } from "../../../config/processes";
import { PulumiCli } from "../../../config/pulumi/cli";
import { runPulumi, withPrivateTmpdir } from "../../../config/pulumi/process";
import { projectDirectory } from "../../../config/root";
import { unlock } from "../../stack/state/lock";
import { changesOf, findingsOf } from "../../stack/state/engineOutput";
import { Progress } from "../../base/terminal/progress";
import { engineFailure, runEngine } from "../../stack/state/runEngine";
import type { Stack } from "../../stack/cluster/administrator";

export interface ProgramOptions {
  readonly variables?: Readonly<Record<string, string>>;
  /** Prints the output while the program runs. */
  readonly isShown?: boolean;
  /** Ctrl-C waits for the end of the program. */
  readonly isUninterrupted?: boolean;
}

const progressSeconds = 20;

/** Shows the progress of a program, and passes Ctrl-C to it. @param label such as `pulumi up` */
async function watched(
  { signal, log }: Stack,
  label: string,
  { variables, isShown = false, isUninterrupted = false }: ProgramOptions,
  start: (options: RunOptions & { readonly env: NodeJS.ProcessEnv }) => Promise<RunResult>,
): Promise<RunResult> {
  signal.throwIfAborted();
  let seconds = 0;
  const progress = setInterval(() => {
    seconds += progressSeconds;
    if (!isShown) log(`  ${label} is running, ${seconds} s`);
  }, progressSeconds * 1_000);
  try {
    const result = await start({
      env: { ...process.env, ...variables },
      interrupts: isUninterrupted ? "nobody" : "program",
      onOutput: (text) => isShown && process.stdout.write(text),
    });
    signal.throwIfAborted();
    return result;
  } finally {
    clearInterval(progress);
  }
}

const failure = (label: string, output: string, { isShown }: ProgramOptions): Error =>
  new Error(`'${label}' failed: ${isShown ? "see its output above" : output.trim()}`);

/** @throws Error if the program fails; with its output, unless that was shown */
export async function outputOf(
  stack: Stack,
  program: string,
  args: readonly string[],
  options: ProgramOptions,
): Promise<string> {
  const label = `${program} ${args[0] ?? ""}`;
  const { code, output } = await watched(stack, label, options, (watch) =>
    withPrivateTmpdir(watch.env, (env) => run(program, args, { ...watch, env })),
  );
  if (code === 0) return output;
  throw failure(label, output, options);
}

/** Runs `talosctl` for one node, without a connection to any other. */
export const talosctl = (
  stack: Stack,
  { address }: { readonly address: string },
  args: readonly string[],
  options: ProgramOptions = {},
): Promise<string> =>
  outputOf(stack, "talosctl", [...args, "--endpoints", address, "--nodes", address], {
    ...options,
    variables: stack.credentialFiles,
  });

/** Runs `kubectl` through a control plane that is ready. */
export async function kubectl(stack: Stack, args: readonly string[]): Promise<string> {
  const { server } = await stack.api.readyConnection();
  // The last arguments can be those of a command in a pod.
  return outputOf(stack, "kubectl", args.toSpliced(1, 0, "--server", server), {
    variables: stack.credentialFiles,
  });
}

/** Pulumi for the stack, with the progress and the errors of the other programs. */
export const pulumiOf = (stack: Stack, options: ProgramOptions = {}): PulumiCli =>
  new PulumiCli({
    stack: stack.name,
    start: (args, own) =>
      watched(stack, `pulumi ${args[0] ?? ""}`, options, (watch) =>
        runPulumi(args, { ...own, ...watch }),
      ),
    explain: ({ args, reason }) => failure(`pulumi ${args[0] ?? ""}`, reason, options),
  });

/**
 * Runs `pulumi up` with a status line and its log in a file, then prints its warnings and changes.
 *
 * @throws Error with the cause and the log's path
 */
export async function deploy(
  { name, signal, log, isVerbose }: Stack,
  options: readonly string[],
  { variables }: Pick<ProgramOptions, "variables">,
): Promise<void> {
  signal.throwIfAborted();
  const progress = new Progress({ isVerbose });
  const logFile = path.join(projectDirectory(), ".tools", "log", `up-${path.basename(name)}.log`);
  const env = { ...process.env, ...variables };
  const result = await progress.phase("deploying", () =>
    runEngine({ stack: name, run, logFile, progress }, ["up", "--yes", ...options], { env }),
  );
  signal.throwIfAborted();
  if (result.code !== 0) throw new Error(engineFailure("up", result, { logFile, progress }));
  if (progress.isVerbose) return;
  log(
    [findingsOf(result.output), `Resources: ${changesOf(result.output)}`]
      .filter(Boolean)
      .join("\n"),
  );
}

/** Removes the lock that a killed Pulumi run of this machine has left. */
export async function unlockStack(stack: Stack): Promise<void> {
  const pulumi = pulumiOf(stack);
  const { done } = await unlock(pulumi, await pulumi.backendUrl());
  for (const line of done) stack.log(line);
}
