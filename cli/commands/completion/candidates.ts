import { stackNames } from "../../../base/pulumi/stackNames";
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

/** What the words before the cursor have chosen. */
interface Position {
  /** Of the command or group, such as `app logs`. Empty before the first word. */
  readonly name: string;
  /** Undefined for a group. */
  readonly command?: CommandDefinition | undefined;
  /** An option that still lacks its value. */
  readonly pending?: Flag | undefined;
  readonly stack?: string;
  readonly argumentCount: number;
}

function flagsIn(command: CommandDefinition | undefined): readonly Flag[] {
  if (command === undefined) return [];
  return optionsOf(command).map(([name, option]) => ({
    ...option,
    name,
    words: flagsOf(name, option).replace(/ <.*/, "").split(", "),
  }));
}

function slotOf(flag: Flag): Slot {
  const { name, value = "" } = flag;
  return { ...flag, noun: name === "stack" ? "stack" : value };
}

/** The command or group that a word selects. After the first argument, none does. */
function entryFor(table: Table, position: Position, word: string): Table[number] | undefined {
  if (position.argumentCount > 0) return undefined;
  const name = `${position.name} ${word}`.trim();
  return table.find((entry) => entry.name === name);
}

function positionAfter(table: Table, position: Position, word: string): Position {
  const { name, command, pending, argumentCount } = position;
  if (name === "" && word === "help") return position;
  if (pending?.name === "stack") return { ...position, pending: undefined, stack: word };
  if (pending !== undefined) return { ...position, pending: undefined };
  if (word.startsWith("-")) {
    const withValue = flagsIn(command).filter((flag) => flag.value);
    return { ...position, pending: withValue.find((flag) => flag.words.includes(word)) };
  }
  const entry = entryFor(table, position, word);
  if (entry === undefined) return { ...position, argumentCount: argumentCount + 1 };
  return { ...position, name: entry.name, command: isCommand(entry) ? entry : undefined };
}

function positionOf(table: Table, words: readonly string[]): Position {
  // Bash passes `--stack=mine` as three words, and other shells as one.
  const parts = words
    .flatMap((word) => (word.startsWith("--") ? word.split("=") : word))
    .filter((word) => word !== "=");
  let position: Position = { name: "", argumentCount: 0 };
  for (const word of parts) position = positionAfter(table, position, word);
  return position;
}

function valuesOf({ noun, choices }: Slot, directory: string, stack?: string): readonly string[] {
  if (choices !== undefined) return choices;
  switch (noun) {
    case "app":
      return namesIn(directory, "apps", stack);
    case "data":
      return [...namesIn(directory, "apps", stack), "state", "etcd", "vault", "dns"];
    case "part":
      return ["volumes", "database", "bucket"];
    case "node":
      return namesIn(directory, "nodes", stack);
    case "stack":
      return stackNames(directory).filter(isPlainName);
    case "shell":
      return [...scripts.keys()];
    default:
      return [];
  }
}

function argumentAt(command: CommandDefinition | undefined, index: number): Slot | undefined {
  const all = command?.arguments ?? [];
  const argument = all[index] ?? all.find(({ name }) => name.includes("..."));
  return argument && { noun: argument.name.replaceAll(/\W/g, ""), isPath: argument.isPath };
}

const optionsFor = (command: CommandDefinition | undefined): readonly Candidate[] => [
  ...flagsIn(command).map((flag): Candidate => [flag.words.at(-1) ?? "", flag.description]),
  ["--help", "show the options and examples"],
];

/** The last words of the commands and groups directly below a name. */
const subcommandsOf = (table: Table, parent: string): readonly Candidate[] =>
  table.flatMap(({ name, summary }): Candidate[] => {
    const words = name.split(" ");
    const last = words.pop() ?? "";
    return words.join(" ") === parent ? [[last, summary]] : [];
  });

/** The word at the cursor. Its groups are an option with its `=`, if it has one, and the rest. */
const cursorWord = /^(--[^=]+=)?(.*)$/s;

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
  const [, option = "", typed = ""] = cursorWord.exec(words.at(-1) ?? "") ?? [];
  if (option !== "") before.push(option.slice(0, -1));
  const { name, command, pending, stack, argumentCount } = positionOf(table, before);
  const linesOf = (candidates: readonly Candidate[]): readonly string[] =>
    candidates
      .filter(([word]) => word.startsWith(typed))
      .map((candidate) => option + candidate.join("\t"));

  const needsValue = pending !== undefined;
  if (!needsValue && typed.startsWith("-")) return linesOf(optionsFor(command));
  const slot = needsValue ? slotOf(pending) : argumentAt(command, argumentCount);
  if (slot?.isPath) return [filesMark];
  const mayBeSubcommand = !needsValue && argumentCount === 0;
  const subcommands = mayBeSubcommand ? subcommandsOf(table, name) : [];
  const values = slot === undefined ? [] : valuesOf(slot, directory, stack);
  return linesOf([...subcommands, ...values.map((value): Candidate => [value])]);
}
