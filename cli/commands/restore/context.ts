import { mkdirSync } from "node:fs";
import path from "node:path";
import { UsageError } from "../../base/command/exitCodes";
import { maximumTime, parseTime } from "../../base/time";
import { type NodeContext, openNodes } from "../../deploy/nodes/context";
import { canAsk, indented, type UpContext } from "../../deploy/up/context";
import type { Invocation } from "../../stack/command";
import { extended, type StackContext } from "../../stack/context";
import { logFileOf } from "../../stack/state/runEngine";

export type RestoreInvocation = Invocation<{
  readonly stack: string | undefined;
  readonly lost: readonly string[];
  readonly lostExport?: boolean;
  readonly into: string | undefined;
  readonly at: string | undefined;
  readonly backup?: readonly string[];
  readonly skip: readonly string[];
  readonly proxmox: string | undefined;
  readonly proxmoxFingerprint?: string | undefined;
  readonly proxmoxInsecure: boolean;
  readonly proxmoxTokenFile: string | undefined;
  readonly hcloudTokenFile: string | undefined;
  readonly backend: string | undefined;
  readonly replace: boolean;
  readonly planAgain?: boolean;
  readonly yes: boolean;
  readonly verbose: boolean;
}>;

/** What the steps of one `hybrid restore` share, for one stack. */
export type RestoreRun = UpContext & RestoreInvocation;

/** The same command line for another stack or project. It remembers nothing. */
export const invocationAt = (
  { open, args, options }: RestoreInvocation,
  place: Parameters<StackContext["open"]>[0],
): RestoreInvocation => extended(open(place), { args, options });

/** The value of `--at`. @throws UsageError */
export function requestedTime({ options }: RestoreInvocation): Date {
  const at = parseTime(options.at);
  if (at instanceof Date) return at;
  throw new UsageError(at.problem);
}

export const timeLimitOf = (invocation: RestoreInvocation): string | undefined =>
  requestedTime(invocation) === maximumTime ? undefined : requestedTime(invocation).toISOString();

const variable = "PULUMI_CONFIG_PASSPHRASE";
const ofShell = process.env[variable];
const passphrases = new Map<string, string | undefined>();

/** Gives Pulumi the passphrase of this stack. A move alternates between two stacks. */
export async function usePassphrase({ stack, prepare }: RestoreInvocation): Promise<void> {
  const known = passphrases.get(stack) ?? ofShell;
  if (known === undefined) Reflect.deleteProperty(process.env, variable);
  else process.env[variable] = known;
  await prepare({ tools: [], passphrase: "required" });
  passphrases.set(stack, process.env[variable]);
}

/** Reads the stack file. Call it again after an edit, and after the use of another stack. */
export async function openStack(
  invocation: RestoreInvocation,
  stack = invocation.stack,
): Promise<RestoreRun> {
  const opened = invocationAt(invocation, { stack });
  await usePassphrase(opened);
  const logFile = logFileOf(opened, "restore");
  mkdirSync(path.dirname(logFile), { recursive: true });
  return extended(opened, {
    // The settings can have secrets, and Pulumi may have the passphrase of another stack later.
    settings: opened.settings,
    // Ctrl-C must not end an import of the state.
    pulumi: opened.pulumi.with({ interrupts: "nobody" }),
    logFile,
    consent: { yes: opened.options.yes, otherwise: "the cluster was not changed" },
  });
}

/** What decides the moments of the databases. */
export const momentOptionsOf = (run: RestoreRun) => ({
  target: run.settings,
  skipped: run.options.skip,
  confirm: canAsk(run) ? run.terminal.confirm : undefined,
});

/** The nodes and the cluster of the state as it is now. */
export const nodesOf = (run: RestoreRun): Promise<NodeContext> =>
  openNodes(run, `hybrid restore --stack ${run.stack}`);

/** @throws Error with all problems, each of which has its fix */
export function refuseRestore(problems: readonly string[]): void {
  if (problems.length === 0) return;
  throw new Error(
    ["The restore cannot start. The cluster was not changed.", ...problems.map(indented)].join(
      "\n",
    ),
  );
}
