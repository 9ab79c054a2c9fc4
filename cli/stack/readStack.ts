// @lazyImports
import { z } from "zod";
import { stackNames } from "../../base/pulumi/stackNames";
import { dummySetting } from "../../base/secrets/encryptedValues";
import { valueAtPath } from "../../base/values";
import { leafPaths } from "../../config/file/configKeys";
import { programConfig } from "../../config/file/programFacts";
import { isPassedOn } from "../../config/file/secretSettings";
import type { Entries } from "../../config/file/stackDocument";
import { wordCommandForCode } from "../../config/problems/wording";
import type { Features } from "../../platform/plans/feature";
import type { ParsedStackFile } from "../../platform/stackFile/parsedStackFile";
import { readParsedStack, StackFileError } from "../../platform/stackFile/stackFile";
import { sharedStackFile } from "../../platform/stackFile/stackText";
import { stackFileYaml } from "../../simulation/engine/dummyStack";
import { encryptedValue, type ProgramAnswer } from "./program/answer";
import { askProgram } from "./program/askProgram";
import { selectedStack } from "./selectedStack";

/* The one place from which a command gets the written settings, whether a stack file or a program has them. */

const withoutCommands = "docs/pulumi/components.md#without-the-command";

/** @throws StackFileError unless the program has handed over exactly one cluster */
function onlyCluster({ clusters, stacks, functions, failure }: ProgramAnswer): Entries {
  const names = clusters.map(({ name }) => name).join(", ");
  if (clusters.length > 1) {
    throw new StackFileError(
      `the program creates ${clusters.length} clusters (${names}), and a command works on one`,
      `give each cluster its own stack, or use Pulumi alone (${withoutCommands})`,
    );
  }
  if (clusters[0] !== undefined) return clusters[0].settings as Entries;
  if (failure !== undefined)
    throw new StackFileError(`the program fails before it creates its HybridCluster: ${failure}`);
  const awaited = [...stacks.map((name) => `the stack ${name}`), ...functions].join(" and ");
  if (awaited === "") {
    throw new StackFileError(
      "the program creates no HybridCluster",
      "create one (docs/pulumi/components.md), or write the settings into the stack file",
    );
  }
  throw new StackFileError(
    `the program needs ${awaited} before it creates its HybridCluster, and a command reads the settings offline`,
    `put that value into the stack's configuration, or use Pulumi alone (${withoutCommands})`,
  );
}

/** Gives each value that stays secret its dummy. @throws StackFileError if another setting has an encrypted value */
function withDummies(settings: Entries): Entries {
  for (const at of leafPaths(settings).filter((path) => !isPassedOn(path))) {
    const [[, key] = []] = String(valueAtPath(settings, at)).matchAll(encryptedValue);
    if (key === undefined) continue;
    throw new StackFileError(
      `settings.${z.core.toDotPath(at)}: expected a value in clear, got the secret ${key}. A command decrypts nothing for the settings, and the state has them in clear`,
      `pulumi config set --plaintext ${key}`,
    );
  }
  return JSON.parse(JSON.stringify(settings).replaceAll(encryptedValue, dummySetting)) as Entries;
}

/** A command reads its stack many times, and writing large settings as YAML is slow. */
const texts = new WeakMap<ProgramAnswer, Readonly<Record<"stored" | "merged", string>>>();

/** The stack file with the program's settings as its sections. */
function textWith(file: ParsedStackFile, answer: ProgramAnswer): string {
  const known = texts.get(answer);
  if (known?.stored === file.text) return known.merged;
  const settings = withDummies(onlyCluster(answer));
  const { workers, components, failure } = answer;
  const merged = stackFileYaml({
    ...(file.yaml.document.toJS() as object | null),
    config: { ...file.config, ...programConfig(settings, { workers, components, failure }) },
  });
  texts.set(answer, { stored: file.text, merged });
  return merged;
}

/**
 * Pulumi writes the file of a stack only when it has a value to store, so it is empty
 * for the first stack, and for the one that `pulumi stack init` has selected.
 */
function storedFile(directory: string, stack: string, features?: Features): ParsedStackFile {
  const names = stackNames(directory);
  const isUnwritten =
    !names.includes(stack) &&
    (names.length === 0 || (stack !== "lab" && stack === selectedStack(directory, process.env)));
  return isUnwritten ? sharedStackFile("", features) : readParsedStack(directory, stack, features);
}

function answerFor(
  directory: string,
  stack: string,
  file: ParsedStackFile,
  env?: NodeJS.ProcessEnv,
) {
  if ("cluster" in file.sections || "nodes" in file.sections) return undefined;
  const answer = askProgram(directory, stack, file.config, env);
  return answer?.readsStackFile === false ? answer : undefined;
}

/** What the program of a stack hands over. Undefined if the settings are in the stack file. */
export const programOf = (directory: string, stack: string): ProgramAnswer | undefined =>
  answerFor(directory, stack, storedFile(directory, stack));

/** For a run on simulated vendors, whose backend has no other stack. @throws StackFileError if the program reads one */
export function refuseOtherStacks(directory: string, stack: string): void {
  const stacks = programOf(directory, stack)?.stacks ?? [];
  if (stacks.length === 0) return;
  throw new StackFileError(
    `the program reads the stack ${stacks.join(" and ")}, and this command runs offline`,
    "run 'hybrid preview --base HEAD', where its outputs are unknown, or 'hybrid preview --live'",
  );
}

/** The file of a stack, for its key and its secrets. Only a program can do without one. @throws StackFileError */
export const readStoredFile = (directory: string, stack: string): ParsedStackFile =>
  stackNames(directory).includes(stack) || programOf(directory, stack) === undefined
    ? readParsedStack(directory, stack)
    : sharedStackFile("");

/**
 * The written settings and the configuration of a stack, in the form of a stack file. For a program, the result has
 * `program`, and no file has its text: never write that text back.
 *
 * @param env of the program; by default that of this process
 * @throws StackFileError if the file cannot be read, or the program states no settings
 */
export function readStack(
  directory: string,
  stack: string,
  features?: Features,
  env?: NodeJS.ProcessEnv,
): ParsedStackFile {
  const stored = storedFile(directory, stack, features);
  const answer = answerFor(directory, stack, stored, env);
  if (answer === undefined) {
    if (stored.program !== undefined) wordCommandForCode(true);
    return stored.text === "" ? readParsedStack(directory, stack, features) : stored;
  }
  wordCommandForCode(true);
  return sharedStackFile(textWith(stored, answer), features);
}
