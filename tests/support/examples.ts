import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../config/root";
import { parseStackFile } from "../../config/stackText";
import { features } from "../../features";

const directory = path.join(root, "examples");

/** The stacks of `examples/`, such as `home` for `Pulumi.home.yaml`. */
export const exampleNames: readonly string[] = readdirSync(directory).flatMap(
  (file) => /^Pulumi\.(.+)\.yaml$/.exec(file)?.[1] ?? [],
);

export const exampleText = (name: string): string =>
  readFileSync(path.join(directory, `Pulumi.${name}.yaml`), "utf8");

/** The sections of an example, before the schema adds defaults. */
export const exampleInput = (name: string): Readonly<Record<string, unknown>> =>
  parseStackFile(exampleText(name), features).sections;
