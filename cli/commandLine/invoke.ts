import { existsSync } from "node:fs";
import path from "node:path";
import { UsageError } from "./exitCodes";
import { optionsOf, type ParsedCommand } from "./parser";
import { selectStack } from "./selectStack";

function enterProject(): string {
  const directory = process.cwd();
  if (!existsSync(path.join(directory, "Pulumi.yaml"))) {
    throw new UsageError(
      `Pulumi.yaml: not found in ${process.cwd()} or above. Fix: change into your project, or create one with 'hybrid init'`,
    );
  }
  process.chdir(directory);
  return directory;
}

/** Changes into the project, selects the stack, and runs the module of a command. @returns its exit code */
export async function invoke(
  { definition, args, options }: ParsedCommand,
  interruption: AbortSignal,
): Promise<number> {
  const typedIn = process.cwd();
  const directory = definition.project === false ? typedIn : enterProject();
  const located = (file: string): string =>
    file === "-" || directory === typedIn ? file : path.resolve(typedIn, file);
  const values = optionsOf(definition).map(([name, { isPath }]) => {
    const value = options[name];
    if (!isPath || value === undefined || typeof value === "boolean") return [name, value];
    return [name, typeof value === "string" ? located(value) : value.map(located)];
  });
  const stack = definition.stack && selectStack(directory, options["stack"] as string | undefined);
  const { run } = await definition.load();
  return run({
    directory,
    stack: stack ?? "",
    args: args.map((word, index) => (definition.arguments?.[index]?.isPath ? located(word) : word)),
    options: Object.fromEntries(values) as never,
    interruption,
  });
}
