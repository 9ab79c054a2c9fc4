import { existsSync } from "node:fs";
import path from "node:path";
import { projectDirectory } from "../../config/root";
import { startLabProgram } from "../base/lab/labProgram";
import { requireLinux } from "../base/lab/linux";
import type { Invocation } from "../base/command/definition";
import { UsageError } from "../base/command/exitCodes";
import { optionsOf, type ParsedCommand } from "../base/command/parser";
import { labStack, selectStack } from "../stack/selectStack";

function enterProject(): string {
  const directory = projectDirectory();
  if (!existsSync(path.join(directory, "Pulumi.yaml"))) {
    throw new UsageError(
      `Pulumi.yaml: not found in ${process.cwd()} or above. Fix: change into your project, or create one with 'hybrid init'`,
    );
  }
  process.chdir(directory);
  return directory;
}

function stackOf({ definition, options }: ParsedCommand, directory: string): string {
  if (!definition.stack) return "";
  const given = options["stack"] as string | undefined;
  if (options["all"] !== true) return selectStack(directory, given);
  if (given === undefined) return "";
  throw new UsageError(`--all: excludes --stack, got "${given}". Fix: give one of them`);
}

/** Changes into the project, and selects the stack. Paths still lead to the files that the user meant. */
function invocationOf(parsed: ParsedCommand, interruption: AbortSignal): Invocation<never> {
  const { definition, args, options } = parsed;
  const typedIn = process.cwd();
  const directory = definition.project === false ? typedIn : enterProject();
  const located = (file: string): string =>
    file === "-" || directory === typedIn ? file : path.resolve(typedIn, file);
  const values = optionsOf(definition).map(([name, { isPath }]) => {
    const value = options[name];
    if (!isPath || value === undefined || typeof value === "boolean") return [name, value];
    return [name, typeof value === "string" ? located(value) : value.map(located)];
  });
  return {
    directory,
    stack: stackOf(parsed, directory),
    args: args.map((word, index) => (definition.arguments?.[index]?.isPath ? located(word) : word)),
    options: Object.fromEntries(values) as never,
    interruption,
  };
}

/**
 * Prepares a command and runs it.
 *
 * @param stopAtOnce lets the next signal end the process
 * @returns its exit code
 */
export async function invoke(
  parsed: ParsedCommand,
  interruption: AbortSignal,
  stopAtOnce: () => void,
): Promise<number> {
  const { needs, onLab, stopsAtOnce, load } = parsed.definition;
  const invocation = invocationOf(parsed, interruption);
  const labProgram = invocation.stack === labStack ? onLab?.(invocation) : undefined;
  // Before any tool is installed.
  if (labProgram !== undefined) requireLinux();
  const needed = needs?.(invocation.options);
  if (needed !== undefined) {
    const { prepare } = await import("./prepare");
    // The lab has its own passphrase, and its simulated nodes run etcdctl.
    await prepare(labProgram ? { tools: [...needed.tools, "etcdctl"] } : needed, invocation);
  }
  interruption.throwIfAborted();
  if (labProgram !== undefined) return startLabProgram(...labProgram);
  if (stopsAtOnce) stopAtOnce();
  const [{ run }, { withAddressNote }] = await Promise.all([
    load(),
    import("../deploy/adminAddress/note"),
  ]);
  return withAddressNote(invocation, () => run(invocation));
}
