import path from "node:path";
import { isRecord } from "../../../base/values";
import { fullKey, shortKey } from "../../../config/file/configKeys";
import { programKey } from "../../../config/file/programFacts";
import type { Entries } from "../../../config/file/stackDocument";
import type { Path } from "../../../config/file/yamlText";
import { type Change, typeOption } from "../../../config/problems/fix";
import { parsePath } from "../../../config/problems/problem";
import { features } from "../../../platform/features";
import type { ParsedStackFile } from "../../../platform/stackFile/parsedStackFile";
import { parseStackFile } from "../../../platform/stackFile/stackText";
import { stackFileYaml } from "../../../simulation/engine/dummyStack";
import { rewriteFile } from "../../base/files/newFile";
import type { StackContext } from "../context";
import { readStack } from "../readStack";
import { editWithPulumi } from "./editWithPulumi";
import { programEditLines } from "./programEdit";

/* The only way in which a command changes a setting. It cannot edit a program, so it stops with the change as code. */

type Target = Pick<StackContext, "directory" | "stack">;

export interface EditAdvice {
  /** Comments above the code. */
  readonly notes?: readonly string[];
  /** What follows the edit, if not the same command. */
  readonly next?: string | undefined;
}

/** `readStack` for an edit of its text. The `nodes` of a program continue with those of its TalosNodes. */
export function readForEdit({ directory, stack }: Target): ParsedStackFile {
  const file = readStack(directory, path.basename(stack), features);
  if (file.program === undefined || file.program.workers.length === 0) return file;
  const nodes = [file.sections["nodes"] ?? [], file.program.workers].flat();
  const config = { ...file.config, [fullKey("nodes")]: nodes };
  return parseStackFile(
    stackFileYaml({ ...(file.yaml.document.toJS() as object), config }),
    features,
  );
}

/** With the sections that an edit has added, which `sections` of a program lacks. */
const settingsIn = ({ config }: ParsedStackFile): Entries =>
  Object.fromEntries(
    Object.entries(config)
      .filter(([key]) => key !== programKey)
      .map(([key, value]) => [shortKey(key), value]),
  );

/** @throws Error with the edit, unless the program has these settings */
function requireInProgram(
  file: ParsedStackFile,
  wanted: Entries,
  { notes = [], next }: EditAdvice = {},
): void {
  const code = programEditLines(settingsIn(file), wanted, file.program?.workers.length ?? 0);
  if (code.length === 0) return;
  const lines = [...notes.map((note) => `// ${note}`), ...code].map((line) => `  ${line}`);
  throw new Error(
    [
      "The command has stopped, because the program needs this edit:",
      ...lines,
      `Fix: make the edit, ${next === undefined ? "and run the command again" : `then: ${next}`}`,
    ].join("\n"),
  );
}

/**
 * Replaces the text of the stack file.
 *
 * @param edited made from the text of `readForEdit`
 * @throws Error with the edit as code, if a program has other settings
 */
export function writeSettings(target: Target, edited: string, advice?: EditAdvice): void {
  const file = readForEdit(target);
  if (file.program === undefined)
    rewriteFile(path.join(target.directory, `Pulumi.${target.stack}.yaml`), edited);
  else requireInProgram(file, settingsIn(parseStackFile(edited, features)), advice);
}

/** A copy with one change, as `pulumi config` makes it. */
function withChange(parent: unknown, [key, ...below]: Path, value: Change["value"]): unknown {
  if (key === undefined) return value;
  if (parent === undefined && value === undefined) return undefined;
  if (typeof key === "number") {
    const list: readonly unknown[] = Array.isArray(parent) ? parent : [];
    const entry = withChange(list[key], below, value);
    return list.toSpliced(key, 1, ...(entry === undefined ? [] : [entry]));
  }
  const map = isRecord(parent) ? parent : {};
  return { ...map, [key]: withChange(map[String(key)], below, value) };
}

/**
 * For a command that changes something else before it calls `changeSettings`.
 *
 * @returns whether the settings are in a program, which then has these changes
 * @throws Error with the edit as code, if a program lacks one
 */
export function stopForProgram(target: Target, changes: readonly Change[]): boolean {
  if (changes.length === 0) return false;
  const file = readForEdit(target);
  if (file.program === undefined) return false;
  const wanted = changes.reduce<unknown>(
    (settings, change) => withChange(settings, parsePath(change.path), change.value),
    settingsIn(file),
  );
  requireInProgram(file, wanted as Entries);
  return true;
}

function configArguments({ path: key, value }: Change): readonly [verb: string, ...string[]] {
  if (value === undefined) return ["rm", "--path", `hybrid:${key}`];
  return [
    "set",
    "--path",
    "--plaintext",
    ...typeOption(value).split(" ").filter(Boolean),
    // A certificate starts with hyphens.
    ...(`${value}`.startsWith("-") ? ["--"] : []),
    `hybrid:${key}`,
    `${value}`,
  ];
}

/** Makes all these changes of the stack file, or none. @throws Error with the edit as code, if a program lacks one */
export async function changeSettings(
  context: Pick<StackContext, "directory" | "stack" | "pulumi">,
  changes: readonly Change[],
): Promise<void> {
  if (changes.length === 0 || stopForProgram(context, changes)) return;
  await editWithPulumi(context, async (onCopy) => {
    for (const [verb, ...args] of changes.map(configArguments))
      await context.pulumi.runOrFail(["config", verb, ...onCopy, ...args]);
  });
}
