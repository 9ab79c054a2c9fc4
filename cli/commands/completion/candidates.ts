import { stackNames } from "../../../config/base/pulumi/stackNames";
import type {
  CommandDefinition,
  GroupDefinition,
  OptionDefinition,
} from "../../base/command/definition";
import { flagsOf, isCommand, optionsOf } from "../../base/command/parser";
import { isPlainName, namesIn } from "../../stack/stackEntries";
import { filesMark, scripts } from "./scripts";

type Table = readonly (CommandDefinition | GroupDefinition)[];
type Candidate = readonly [word: string, description?: string];

/** An argument, or the value of an option. */
interface Slot {
  /** Such as `app` for `<app>`, `[app...]` and `--only <app>`. */
  readonly noun: string;
  readonly choices?: readonly string[] | undefined;
  readonly isPath?: true | undefined;
}

interface Flag extends OptionDefinition {
  readonly name: string;
  readonly words: readonly string[];
}

const flagsIn = (command: CommandDefinition | undefined): readonly Flag[] =>
  (command ? optionsOf(command) : []).map(([name, option]) => ({
    ...option,
    name,
    words: flagsOf(name, option).replace(/ <.*/, "").split(", "),
  }));

const slotOf = (flag: Flag): Slot => ({
  ...flag,
  noun: flag.name === "stack" ? "stack" : (flag.value ?? ""),
});

/** What the words before the cursor have chosen. */
function read(table: Table, words: readonly string[]) {
  let name = "";
  let command: CommandDefinition | undefined;
  let pending: Flag | undefined;
  let stack: string | undefined;
  let argumentCount = 0;
  // Bash passes `--stack=mine` as three words.
  for (const word of words.flatMap((one) => (one.startsWith("--") ? one.split("=") : one))) {
    const next = argumentCount === 0 && table.find((one) => one.name === `${name} ${word}`.trim());
    if (word === "=" || (name === "" && word === "help")) continue;
    if (pending !== undefined) {
      if (pending.name === "stack") stack = word;
      pending = undefined;
    } else if (word.startsWith("-")) {
      pending = flagsIn(command).find((flag) => flag.value && flag.words.includes(word));
    } else if (next) {
      ({ name } = next);
      command = isCommand(next) ? next : undefined;
    } else argumentCount += 1;
  }
  return { name, command, pending, stack, argumentCount };
}

function valuesOf({ noun, choices }: Slot, directory: string, stack?: string): readonly string[] {
  if (choices !== undefined) return choices;
  if (noun === "app") return namesIn(directory, "apps", stack);
  if (noun === "data")
    return [...namesIn(directory, "apps", stack), "state", "etcd", "vault", "dns"];
  if (noun === "part") return ["volumes", "database", "bucket"];
  if (noun === "node") return namesIn(directory, "nodes", stack);
  if (noun === "stack") return stackNames(directory).filter(isPlainName);
  return noun === "shell" ? [...scripts.keys()] : [];
}

function argumentAt(command: CommandDefinition | undefined, index: number): Slot | undefined {
  const all = command?.arguments ?? [];
  const argument = all[index] ?? all.find(({ name }) => name.includes("..."));
  return argument && { noun: argument.name.replaceAll(/\W/g, ""), isPath: argument.isPath };
}

/**
 * The lines for a script of `scripts.ts`.
 *
 * @param words those after `hybrid`. The last one is at the cursor, and may be empty
 * @param directory of the stack files
 */
export function completionsOf(
  table: Table,
  words: readonly string[],
  directory: string,
): readonly string[] {
  const before = words.slice(0, -1);
  if (before.includes("--")) return [];
  const [, option = "", typed = ""] = /^(--[^=]+=)?(.*)$/s.exec(words.at(-1) ?? "") ?? [];
  const chosen = read(table, option === "" ? before : [...before, option.slice(0, -1)]);
  const { name, command, pending, stack, argumentCount } = chosen;
  const lines = (found: readonly Candidate[]): readonly string[] =>
    found.filter(([word]) => word.startsWith(typed)).map((one) => option + one.join("\t"));
  if (pending === undefined && typed.startsWith("-")) {
    return lines([
      ...flagsIn(command).map((flag): Candidate => [flag.words.at(-1) ?? "", flag.description]),
      ["--help", "show the options and examples"],
    ]);
  }
  const slot = pending ? slotOf(pending) : argumentAt(command, argumentCount);
  if (slot?.isPath) return [filesMark];
  const below = table.flatMap(({ name: other, summary }): Candidate[] => {
    const parts = other.split(" ");
    return parts.slice(0, -1).join(" ") === name ? [[parts.at(-1) ?? "", summary]] : [];
  });
  return lines([
    ...(pending === undefined && argumentCount === 0 ? below : []),
    ...(slot ? valuesOf(slot, directory, stack) : []).map((value): Candidate => [value]),
  ]);
}
