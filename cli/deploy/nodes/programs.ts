import type { RunOptions, RunResult } from "../../../base/processes";
import type { PulumiCli } from "../../../base/pulumi/cli";
import { runPulumi, withPrivateTmpdir } from "../../../base/pulumi/process";
import { extended } from "../../stack/context";
import { changesOf, findingsOf } from "../../stack/state/engineOutput";
import { unlock } from "../../stack/state/lock";
import { engineFailure, logFileOf, runEngine } from "../../stack/state/runEngine";
import type { NodeContext } from "./context";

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
  { interruption, progress, terminal }: NodeContext,
  label: string,
  { variables, isShown = false, isUninterrupted = false }: ProgramOptions,
  start: (options: RunOptions & { readonly env: NodeJS.ProcessEnv }) => Promise<RunResult>,
): Promise<RunResult> {
  interruption.throwIfAborted();
  let seconds = 0;
  const timer = setInterval(() => {
    seconds += progressSeconds;
    if (!isShown) progress.say(`  ${label} is running, ${seconds} s`);
  }, progressSeconds * 1_000);
  try {
    const result = await start({
      env: { ...process.env, ...variables },
      interrupts: isUninterrupted ? "nobody" : "program",
      onOutput: (text) => isShown && terminal.streams.stdout.write(text),
    });
    interruption.throwIfAborted();
    return result;
  } finally {
    clearInterval(timer);
  }
}

const failure = (label: string, output: string, { isShown }: ProgramOptions): Error =>
  new Error(`'${label}' failed: ${isShown ? "see its output above" : output.trim()}`);

/** @throws Error if the program fails; with its output, unless that was shown */
export async function outputOf(
  context: NodeContext,
  program: string,
  args: readonly string[],
  options: ProgramOptions,
): Promise<string> {
  const label = `${program} ${args[0] ?? ""}`;
  const { code, output } = await watched(context, label, options, (watch) =>
    withPrivateTmpdir(watch.env, (env) => context.run(program, args, { ...watch, env })),
  );
  if (code === 0) return output;
  throw failure(label, output, options);
}

/** Runs `talosctl` for one node, without a connection to any other. */
export const talosctl = (
  context: NodeContext,
  { address }: { readonly address: string },
  args: readonly string[],
  options: ProgramOptions = {},
): Promise<string> =>
  outputOf(context, "talosctl", [...args, "--endpoints", address, "--nodes", address], {
    ...options,
    variables: context.credentialFiles,
  });

/** Runs `kubectl` through an API server that answers. */
export async function kubectl(context: NodeContext, args: readonly string[]): Promise<string> {
  const server = await context.cluster.server();
  // The last arguments can be those of a command in a pod.
  return outputOf(context, "kubectl", args.toSpliced(1, 0, "--server", server), {
    variables: context.credentialFiles,
  });
}

/** Pulumi for the stack, with the progress and the errors of the other programs. */
export const pulumiOf = (context: NodeContext, options: ProgramOptions = {}): PulumiCli =>
  context.pulumi.with({
    start: (args, own) =>
      watched(context, `pulumi ${args[0] ?? ""}`, options, (watch) =>
        runPulumi(args, { ...own, ...watch }),
      ),
    explain: ({ args, reason }) => failure(`pulumi ${args[0] ?? ""}`, reason, options),
  });

/**
 * Runs `pulumi up` with a status line and its log in a file, then prints its warnings and changes.
 *
 * @throws Error with the cause and the log's path
 */
export async function deployNodes(
  context: NodeContext,
  options: readonly string[],
  { variables }: Pick<ProgramOptions, "variables">,
): Promise<void> {
  const { interruption, progress } = context;
  interruption.throwIfAborted();
  const engine = extended(context, { logFile: logFileOf(context, "up") });
  const result = await progress.phase("deploying", () =>
    runEngine(engine, ["up", "--yes", ...options], { env: { ...process.env, ...variables } }),
  );
  interruption.throwIfAborted();
  if (result.code !== 0) throw new Error(engineFailure("up", result, engine));
  if (progress.isVerbose) return;
  progress.say(
    [findingsOf(result.output), `Resources: ${changesOf(result.output)}`]
      .filter(Boolean)
      .join("\n"),
  );
}

/** Removes the lock that a killed Pulumi run of this machine has left. */
export async function unlockStack(context: NodeContext): Promise<void> {
  const pulumi = pulumiOf(context);
  const { done } = await unlock(pulumi, await pulumi.backendUrl());
  for (const line of done) context.progress.say(line);
}
