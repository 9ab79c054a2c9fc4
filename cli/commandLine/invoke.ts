// @lazyImports
import { existsSync } from "node:fs";
import path from "node:path";
import { interruptSignals } from "../../base/processes";
import { wordCommandForCode } from "../../config/problems/wording";
import { isInsideLab } from "../../config/run/simulatedRun";
import { projectDirectory } from "../../base/root";
import { refuseOutdatedState } from "../backups/state/refuseOutdatedState";
import { refuseSeveral, UsageError } from "../base/command/exitCodes";
import { optionsOf, type ParsedCommand } from "../base/command/parser";
import { startLabProgram } from "../base/lab/labProgram";
import { requireLinux } from "../base/lab/linux";
import type { Machine } from "../base/machine";
import { withAddressNote } from "../deploy/adminAddress/note";
import { renewProxmoxTrust } from "../deploy/interview/proxmoxTrust";
import type { Command, Invocation } from "../stack/command";
import { extended, type StackContext } from "../stack/context";
import { openContext } from "../stack/openContext";
import { ignoreOwnFiles } from "../stack/project/ignoredFiles";
import { isOrdinaryProject } from "../stack/project/kind";
import { defaultStack, labStack, selectStack, stacksWithCluster } from "../stack/selectStack";

/** The process in which a command runs. */
export interface Process {
  readonly machine: Machine;
  readonly interruption: AbortSignal;
  /** Lets the next signal end the process. */
  readonly stopAtOnce: () => void;
}

function enterProject(isOptional: boolean): string {
  const directory = projectDirectory();
  if (!isOptional && !existsSync(path.join(directory, "Pulumi.yaml"))) {
    throw new UsageError(
      `Pulumi.yaml: not found in ${process.cwd()} or above`,
      "change into your project, or create one with 'hybrid init'",
    );
  }
  process.chdir(directory);
  return directory;
}

function stackOf({ definition, options }: ParsedCommand, directory: string): string {
  if (!definition.stack) return "";
  const given = options["stack"] as string | undefined;
  if (definition.stack === "optional" && given === undefined)
    return defaultStack(directory, stacksWithCluster(directory));
  if (definition.stack !== "orAll" || options["all"] !== true) return selectStack(directory, given);
  refuseSeveral({ all: true, stack: given });
  return "";
}

/** Changes into the project, and selects the stack. Paths still lead to the files that the user meant. */
function invocationOf(
  parsed: ParsedCommand<Command>,
  { interruption, machine }: Process,
  atEnd: StackContext["atEnd"],
): Invocation<never> {
  const { definition, args, options } = parsed;
  const typedIn = process.cwd();
  const directory =
    definition.project === false || isInsideLab()
      ? typedIn
      : enterProject(definition.stack === "optional");
  const located = (file: string): string => {
    const local = path.resolve(typedIn, file);
    const isOnOtherHost = /^[^/]+:./.test(file) && !existsSync(local);
    return file === "-" || isOnOtherHost || directory === typedIn ? file : local;
  };
  const values = optionsOf(definition).map(([name, { isPath }]) => {
    const value = options[name];
    if (!isPath || value === undefined || typeof value === "boolean") return [name, value];
    return [name, typeof value === "string" ? located(value) : value.map(located)];
  });
  const request = {
    directory,
    stack: stackOf(parsed, directory),
    interruption,
    atEnd,
    rewritesStackFile: definition.rewritesStackFile,
    isVerbose: options["verbose"] === true,
    printsJson: definition.printsReport ?? options["json"] === true,
  };
  return extended(openContext(request, machine), {
    args: args.map((word, index) => (definition.arguments?.[index]?.isPath ? located(word) : word)),
    options: Object.fromEntries(values) as never,
  });
}

/** The clean-ups of a command. They also run before the signal that ends a command at once. */
function cleanUps(stopsAtOnce: boolean) {
  const pending: (() => void)[] = [];
  const signals = stopsAtOnce ? interruptSignals : [];
  const end = (signal?: NodeJS.Signals): void => {
    for (const name of signals) process.off(name, end);
    for (const cleanUp of pending.splice(0)) cleanUp();
    if (signal !== undefined) process.kill(process.pid, signal);
  };
  const atEnd = (cleanUp: () => void): void => {
    if (pending.push(cleanUp) === 1) for (const name of signals) process.on(name, end);
  };
  return { atEnd, end };
}

/** Lets the owner confirm a new certificate of Proxmox VE, before a command that changes the cluster reads the stack file. */
async function withProxmoxTrust(
  { name, stack, options }: Command,
  invocation: Invocation<never>,
): Promise<Invocation<never>> {
  if (!stack || options?.["proxmoxFingerprint"] === undefined) return invocation;
  const hasChanged = await renewProxmoxTrust(invocation, name === "up");
  return hasChanged ? extended(invocation, invocation.open()) : invocation;
}

/** An ordinary Pulumi project does not ignore our files. */
function keepOutOfGit({ directory, terminal }: Invocation<never>): void {
  if (isOrdinaryProject(directory) && ignoreOwnFiles(directory))
    terminal.note(
      "note: .gitignore now lists the credentials and the other files that hybrid writes",
    );
}

/** Hands a command its stack, and runs it. @returns its exit code */
export async function invoke(parsed: ParsedCommand<Command>, own: Process): Promise<number> {
  const { needs, needsNewestState, onLab, stopsAtOnce, load } = parsed.definition;
  const { atEnd, end } = cleanUps(stopsAtOnce === true);
  wordCommandForCode(false);
  const invocation = invocationOf(parsed, own, atEnd);
  const labProgram =
    invocation.stack === labStack && !isInsideLab() ? onLab?.(invocation) : undefined;
  // Before any tool is installed.
  if (labProgram !== undefined) requireLinux();
  const needed = isInsideLab() ? undefined : needs?.(invocation.options);
  // The lab has its own passphrase, and its simulated nodes run etcdctl.
  if (needed)
    await invocation.prepare(labProgram ? { tools: [...needed.tools, "etcdctl"] } : needed);
  own.interruption.throwIfAborted();
  if (labProgram !== undefined) return startLabProgram(invocation, ...labProgram);
  // Only a command with the passphrase writes secrets.
  if (needed?.passphrase === "required" || needed?.passphrase === "optional")
    keepOutOfGit(invocation);
  if (stopsAtOnce) own.stopAtOnce();
  if (needsNewestState && invocation.stack !== labStack) await refuseOutdatedState(invocation);
  const { run } = await load();
  const trusted = await withProxmoxTrust(parsed.definition, invocation);
  return withAddressNote(trusted, () => run(trusted)).finally(end);
}
