import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../base/root";
import { parseStackFile } from "../../platform/stackFile/stackText";
import { features } from "../../platform/features";

const directory = path.join(root, "examples");

const stacksIn = (folder: string): readonly string[] =>
  readdirSync(folder).flatMap((file) => /^Pulumi\.(.+)\.yaml$/.exec(file)?.[1] ?? []);

/** The stacks of `examples/`, such as `home` for `Pulumi.home.yaml`. */
export const exampleNames = stacksIn(directory);

/** The stacks of `examples/complete/`, which have the whole platform. */
export const completeNames = stacksIn(path.join(directory, "complete"));

export const completeText = (name: string): string =>
  readFileSync(path.join(directory, "complete", `Pulumi.${name}.yaml`), "utf8");

export const exampleText = (name: string): string =>
  readFileSync(path.join(directory, `Pulumi.${name}.yaml`), "utf8");

/** The sections of an example, before the schema adds defaults. */
export const exampleInput = (name: string): Readonly<Record<string, unknown>> =>
  parseStackFile(exampleText(name), features).sections;
