import { readdirSync } from "node:fs";

/** Names of all stacks that have a stack file. */
export const stackNames = (root: string): string[] =>
  readdirSync(root)
    .flatMap((file) => /^Pulumi\.(.+)\.yaml$/.exec(file)?.[1] ?? [])
    .sort();
