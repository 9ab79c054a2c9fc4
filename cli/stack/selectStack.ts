// @lazyImports
import { readFileSync } from "node:fs";
import path from "node:path";
import { packageDirectory } from "../../base/root";
import { stackNames } from "../../base/pulumi/stackNames";
import { UsageError } from "../base/command/exitCodes";
import { programOf } from "./readStack";
import { selectedStack } from "./selectedStack";

/** The stack of `hybrid lab`. It is never the default. */
export const labStack = "lab";

/** The folder of that lab in a project. */
export const labDirectoryIn = (project: string): string => path.join(project, ".lab", labStack);

/** The folder in a lab with its copy of the stack file, and the files that the copy names. */
export const labProjectFolder = "project";

export const ownStacks = (directory: string): readonly string[] =>
  stackNames(directory).filter((name) => name !== labStack);

/** Pulumi writes these keys into the file of a stack that has a state. */
export const mayBeDeployed = (text: string): boolean =>
  /\b(encryptionsalt|secretsprovider|secure)["']?\s*:/.test(text);

/** The stacks to which a kubeconfig can belong. A clone has sample stacks that nobody has created. */
export const stacksWithCluster = (directory: string): readonly string[] =>
  ownStacks(directory).filter(
    (name) =>
      directory !== packageDirectory ||
      mayBeDeployed(readFileSync(path.join(directory, `Pulumi.${name}.yaml`), "utf8")),
  );

/** The selected stack, or else the only one, or else empty. */
export function defaultStack(
  directory: string,
  names: readonly string[],
  env = process.env,
): string {
  const [only = "", ...others] = names;
  return selectedStack(directory, env) ?? (others.length === 0 ? only : "");
}

/**
 * The stack of a command: that of `--stack`, or else the selected one, or else the only one.
 *
 * @throws UsageError if there is none, or more than one
 */
export function selectStack(directory: string, given?: string, env = process.env): string {
  const names = ownStacks(directory);
  const stack = given ?? defaultStack(directory, names, env);
  if (stack !== "") return stack;
  // A new Pulumi project has no file of a stack yet. Pulumi suggests this name for its first stack.
  if (names.length === 0 && programOf(directory, "dev") !== undefined) return "dev";
  if (names.length === 0)
    throw new UsageError(
      `--stack: missing, and ${directory} has no stack file`,
      "hybrid init, or --stack <name>",
    );
  throw new UsageError(
    "--stack: missing, and no stack is selected",
    `--stack <name>, with one of ${names.join(", ")}; or 'pulumi stack select <name>'`,
  );
}
