// @lazyImports
import path from "node:path";
import { parse } from "yaml";
import { type Json, type JsonObject, objectsAt, textAt } from "../../base/json";
import { tryRead } from "../base/files/tryRead";
import { ownStacks, selectStack } from "./selectStack";
import { programOf } from "./readStack";

/* Reads lists of a stack file without its schema: quickly, and also from a file with problems. */

function entriesOf(directory: string, stack: string, key: string): readonly JsonObject[] {
  try {
    const text = tryRead(path.join(directory, `Pulumi.${stack}.yaml`))?.toString() ?? "";
    const file = parse(text, { merge: true, logLevel: "error" }) as Json;
    const written = (section: string): readonly JsonObject[] =>
      [`hybrid:${section}`, section].flatMap((spelling) => objectsAt(file, "config", spelling));
    // Only a file without nodes can belong to a program, which must be run.
    const isOfFile = [key, "nodes"].some((section) => written(section).length > 0);
    const program = isOfFile ? undefined : programOf(directory, stack);
    if (program === undefined) return written(key);
    const workers = key === "nodes" ? objectsAt(program.workers as Json) : [];
    return [...objectsAt(program.clusters[0]?.settings as Json, key), ...workers];
  } catch {
    return [];
  }
}

/** The entries of the stack that a command would use; of all stacks if none is selected. */
export function stackEntries(
  directory: string,
  key: "apps" | "nodes",
  given?: string,
): readonly JsonObject[] {
  let stacks = ownStacks(directory);
  try {
    stacks = [selectStack(directory, given)];
  } catch {
    // None is selected.
  }
  return stacks.flatMap((stack) => entriesOf(directory, stack, key));
}

export const entryName = (entry: Json): string => textAt(entry, "name") || textAt(entry, "use");

/** Whether a text means nothing to a shell or a terminal, and is no option. */
export const isPlainName = (text: string): boolean => /^[A-Za-z0-9][\w.-]*$/.test(text);

export const namesIn = (...where: Parameters<typeof stackEntries>): readonly string[] => [
  ...new Set(
    stackEntries(...where)
      .map(entryName)
      .filter(isPlainName),
  ),
];
