import path from "node:path";
import { Command, type CommanderError, Help, InvalidArgumentError, Option } from "commander";
import { packageDirectory } from "../../../base/root";
import type { CommandDefinition, GroupDefinition, OptionDefinition } from "./definition";
import { stackOption } from "./options";
import { otherNames } from "./otherNames";
import { overview } from "./overview";

/** A command line that the parser has accepted. */
export interface ParsedCommand<Definition extends CommandDefinition = CommandDefinition> {
  readonly definition: Definition;
  readonly args: readonly string[];
  readonly options: Readonly<Record<string, boolean | string | readonly string[] | undefined>>;
}

/** The options of a command, with `--stack`. */
export const optionsOf = (
  definition: CommandDefinition,
): readonly (readonly [string, OptionDefinition])[] =>
  Object.entries({ ...(definition.stack && { stack: stackOption }), ...definition.options });

/** As the help shows them: `-s, --stack <name>`. */
export const flagsOf = (name: string, { short, value }: OptionDefinition): string =>
  [
    short === undefined ? "" : `-${short}, `,
    `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`,
    value === undefined ? "" : ` <${value}>`,
  ].join("");

function toOption(name: string, definition: OptionDefinition): Option {
  const { description, value, choices, isRequired = false, repeats } = definition;
  const text = choices === undefined ? description : `${description}: ${choices.join(", ")}`;
  const option = new Option(flagsOf(name, definition), text).makeOptionMandatory(isRequired);
  if (value === undefined) return option;
  return option.argParser((word, earlier: string | readonly string[] | undefined) => {
    // An unset variable of the shell must not select a default, or use the next option as the value.
    if (word === "" || /^--\w/.test(word)) throw new InvalidArgumentError(`Fix: give the ${value}`);
    if (!definition.isOpen && choices?.includes(word) === false) {
      throw new InvalidArgumentError(`Fix: use one of ${choices.join(", ")}`);
    }
    if (repeats) return [earlier ?? [], word].flat();
    if (earlier !== undefined && earlier !== word) {
      throw new InvalidArgumentError("The option has another value. Fix: give it once");
    }
    return word;
  });
}

/** The value of an option that the command line lacks. */
function absentValue({ value, repeats }: OptionDefinition): false | readonly [] | undefined {
  if (repeats) return [];
  const isSwitch = value === undefined;
  return isSwitch ? false : undefined;
}

export const isCommand = <Definition extends CommandDefinition>(
  entry: Definition | GroupDefinition,
): entry is Definition => "load" in entry;

const examplesText = (examples: readonly string[]): string =>
  `\nExamples:\n${examples.map((line) => `  ${line}`).join("\n")}`;

/** The help lists the commands of a group, not the group. */
const listedCommands = (parent: Command): Command[] =>
  parent.commands.flatMap((command) => [
    ...(command.commands.length === 0 || command.options.length > 0 ? [command] : []),
    ...command.commands,
  ]);

export interface ParserOptions {
  readonly version: string;
  /** Receives the help and the version. */
  readonly print: (text: string) => void;
  readonly printError: (text: string) => void;
}

/**
 * Parses the words after `hybrid`.
 *
 * @returns "help" if it has printed the help or the version, and "invalid" if it has printed an error
 */
export function parseCommandLine<Definition extends CommandDefinition>(
  table: readonly (Definition | GroupDefinition)[],
  words: readonly string[],
  { version, print, printError }: ParserOptions,
): ParsedCommand<Definition> | "help" | "invalid" {
  let parsed: ParsedCommand<Definition> | undefined;
  const firstExamples = (prefix: string): readonly string[] =>
    table
      .filter(isCommand)
      .filter(({ name }) => name.startsWith(prefix))
      .slice(0, 3)
      .map(({ examples }) => examples[0]);
  const program = new Command("hybrid")
    .version(version, "--version", "print the version")
    .helpOption("-h, --help", "show the options and examples of a command")
    .helpCommand("help [command]", "the same as --help")
    .enablePositionalOptions()
    .exitOverride()
    .configureOutput({
      writeOut: print,
      writeErr: printError,
      // A surplus argument may be a secret.
      outputError: (text, write) => {
        const [line = "", word = ""] = /^error: unknown command '(.*)'/.exec(text) ?? [];
        const way = [word, "app"].includes(words[0] ?? "") ? otherNames.get(word) : undefined;
        if (way !== undefined) write(`${line}\nFor an application: ${way}\n`);
        else write(text.replace(/(?<=^error: too many arguments.* got \d+):[^]*/, ".\n"));
      },
    })
    .configureHelp({
      // Suggestions for an unknown command still need the groups.
      formatHelp: (command, helper) =>
        command.parent === null
          ? overview(table.filter(isCommand).map(({ name }) => name))
          : new Help().formatHelp(
              command,
              Object.assign(helper, { visibleCommands: listedCommands }),
            ),
      subcommandTerm: (command) =>
        command.parent?.parent ? `${command.parent.name()} ${command.name()}` : command.name(),
    })
    .showHelpAfterError("Fix: 'hybrid --help' lists the commands")
    .addHelpText(
      "after",
      `\nThe pages that messages name are in ${path.join(packageDirectory, "docs")}`,
    );
  const byName = new Map([["", program]]);
  for (const entry of table) {
    const names = entry.name.split(" ");
    const parent = byName.get(names.slice(0, -1).join(" "));
    if (parent === undefined) throw new Error(`${entry.name}: its group must precede it`);
    const command = parent.command(names.at(-1) ?? "").description(entry.summary);
    command.showHelpAfterError(`Fix: 'hybrid ${entry.name} --help' shows the usage`);
    byName.set(entry.name, command);
    if (!isCommand(entry)) {
      command.addHelpText("after", examplesText(firstExamples(`${entry.name} `)));
      continue;
    }
    const { summary, details, examples } = entry;
    if (details !== undefined) command.summary(summary).description(`${summary}\n\n${details}`);
    for (const { name, description } of entry.arguments ?? []) command.argument(name, description);
    const options = optionsOf(entry);
    for (const [name, option] of options) command.addOption(toOption(name, option));
    command.addHelpText("after", examplesText(examples)).action(() => {
      const absent = Object.fromEntries(
        options.map(([name, option]) => [name, absentValue(option)]),
      );
      parsed = { definition: entry, args: command.args, options: { ...absent, ...command.opts() } };
    });
  }
  try {
    program.parse(words.length === 0 ? ["--help"] : words, { from: "user" });
  } catch (error) {
    if ((error as CommanderError).exitCode === 0) return "help";
  }
  return parsed ?? "invalid";
}
