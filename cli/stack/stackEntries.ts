import { readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { type Json, type JsonObject, objectsAt, textAt } from "../../base/json";
import { ownStacks, selectStack } from "./selectStack";

/* Reads lists of a stack file without its schema: quickly, and also from a file with problems. */

function entriesOf(directory: string, stack: string, key: string): readonly JsonObject[] {
  try {
    const text = readFileSync(path.join(directory, `Pulumi.${stack}.yaml`), "utf8");
    const file = parse(text, { merge: true, logLevel: "error" }) as Json;
    return [`hybrid:${key}`, key].flatMap((spelling) => objectsAt(file, "config", spelling));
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
