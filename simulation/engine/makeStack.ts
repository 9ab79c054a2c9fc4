import { existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse, stringify } from "yaml";

export interface StackRequest {
  /** Directory of the program's Pulumi.yaml. */
  readonly root: string;
  /** Directory of the stack's files. */
  readonly directory: string;
  readonly stack: string;
  /** Runs `pulumi` in `directory`. Must throw if it fails. */
  readonly pulumi: (args: readonly string[]) => Promise<void>;
}

/** `pulumi stack init` without selecting the stack. */
export const initArguments = (stack: string): readonly string[] => [
  "stack",
  "init",
  stack,
  "--no-select",
];

/**
 * Creates a stack unless it exists. It has its own project directory, so that the user's stack files do
 * not change.
 *
 * @returns the path of its stack file
 */
export async function makeStack({ root, directory, stack, pulumi }: StackRequest): Promise<string> {
  const stackFile = path.join(directory, `Pulumi.${stack}.yaml`);
  if (!existsSync(stackFile)) {
    const { name } = parse(readFileSync(path.join(root, "Pulumi.yaml"), "utf8")) as {
      name: string;
    };
    writeFileSync(path.join(directory, "Pulumi.yaml"), stringify({ name, runtime: "nodejs" }));
    await pulumi(initArguments(stack));
  }
  return stackFile;
}
