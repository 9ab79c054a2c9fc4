import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import {
  run,
  type RunOptions,
  type RunResult,
  runSync,
  type SyncOptions,
  type SyncResult,
} from "../processes";
import { withTemporaryFolder } from "../temporaryFolder";
import { withCheckpointsFor } from "./checkpoints";

interface OnStack {
  /** Omit it for a command without the option `--stack`. */
  readonly stack?: string | undefined;
}

export interface PulumiOptions extends OnStack, RunOptions {
  /** The command only reads. It starts no plugin, so it gets no temporary directory. It may print secrets. */
  readonly isQuery?: boolean;
  /** Starts the process. */
  readonly run?: typeof run;
}

/** The arguments of a Pulumi command that never prompts. The command stays first, and its own options last. */
export function pulumiArguments(args: readonly string[], stack?: string): readonly string[] {
  const firstOption = args.findIndex((arg) => arg.startsWith("-"));
  const options = ["--non-interactive", ...(stack === undefined ? [] : ["--stack", stack])];
  return args.toSpliced(firstOption < 0 ? args.length : firstOption, 0, ...options);
}

/** The check for a new release needs the network, and adds a warning to the output. */
export const pulumiEnvironment = (env = process.env): NodeJS.ProcessEnv => ({
  ...env,
  PULUMI_SKIP_UPDATE_CHECK: "true",
});

/**
 * Gives a program a temporary directory that ends with it. The Kubernetes plugin writes the administrator's kubeconfig
 * there, and never deletes it.
 */
export function withPrivateTmpdir<T>(
  env: NodeJS.ProcessEnv,
  work: (env: NodeJS.ProcessEnv) => Promise<T>,
): Promise<T> {
  const { TMPDIR: parent = "" } = env;
  const directory = path.resolve(existsSync(parent) ? parent : tmpdir());
  return withTemporaryFolder("run", (TMPDIR) => work({ ...env, TMPDIR }), directory);
}

/** Runs a Pulumi command, such as `["cancel", "--yes"]`, whatever its exit code. */
export const runPulumi = (
  args: readonly string[],
  { stack, env, isQuery, run: runner = run, ...options }: PulumiOptions = {},
): Promise<RunResult> => {
  const start = (own: NodeJS.ProcessEnv): Promise<RunResult> =>
    runner("pulumi", pulumiArguments(args, stack), { ...options, env: own });
  const ofCommand = withCheckpointsFor(args, pulumiEnvironment(env));
  return isQuery ? start(ofCommand) : withPrivateTmpdir(ofCommand, start);
};

/** The same for code that cannot wait. */
export const runPulumiSync = (
  args: readonly string[],
  { stack, env, cwd }: OnStack & SyncOptions = {},
): SyncResult =>
  runSync("pulumi", pulumiArguments(args, stack), {
    cwd,
    env: withCheckpointsFor(args, pulumiEnvironment(env)),
  });
