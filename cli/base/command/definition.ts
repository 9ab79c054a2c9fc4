import type { ToolName } from "../tools/ensureTools";

/*
 * A command is a definition and a module. `hybrid --help` loads every definition, so a definition imports
 * nothing but this file and constants. `load` imports the module.
 */

export interface OptionDefinition {
  readonly description: string;
  /** The name of its value: `time` gives `--at <time>`. An option without a value is a switch. */
  readonly value?: string;
  readonly short?: string;
  readonly choices?: readonly string[];
  readonly isRequired?: true;
  /** It may be given several times, and its value is a list. */
  readonly repeats?: true;
  /** The value is relative to the directory in which the user typed the command. */
  readonly isPath?: true;
}

export interface ArgumentDefinition {
  /** `<node>` is required, `[node]` is optional, and `[node...]` takes all remaining words. */
  readonly name: string;
  readonly description: string;
  readonly isPath?: true;
}

type Options = Readonly<Record<string, OptionDefinition>>;

type ValueOf<Option> = Option extends { readonly repeats: true }
  ? readonly string[]
  : Option extends { readonly isRequired: true }
    ? string
    : Option extends { readonly value: string }
      ? string | undefined
      : boolean;

/** The argument of a command's `run`. */
export interface Invocation<Values = object> {
  /** Directory of Pulumi.yaml, and the working directory. Without `project`, where the user typed the command. */
  readonly directory: string;
  /** From `--stack`, or else the selected or the only stack. Empty without `stack` in the definition. */
  readonly stack: string;
  readonly args: readonly string[];
  readonly options: Values;
  /** Aborted by Ctrl-C. The process ends when `run` has ended. */
  readonly interruption: AbortSignal;
}

/** @returns one of `exitCodes`. The message of an error is printed, and `exitCodeOf` gives its code */
export type Run<Values> = (invocation: Invocation<Values>) => Promise<number> | number;

/** What is prepared before a command runs. */
export interface Needs {
  readonly tools: readonly ToolName[];
  /** `stored`: only from the environment or `keys/`. `optional` also asks on a terminal. `required` fails without it. */
  readonly passphrase?: "stored" | "optional" | "required";
}

export interface CommandDefinition<Own extends Options = Options, Values = never> {
  /** The words after `hybrid`: `up`, or `secret set`. */
  readonly name: string;
  /** One line in lower case, without a full stop. */
  readonly summary: string;
  /** Sentences for its help and the reference. */
  readonly details?: string;
  readonly arguments?: readonly ArgumentDefinition[];
  /** By name in camel case: `deleteData` is `--delete-data`. */
  readonly options?: Own;
  /** Adds `--stack` and resolves it, unless the option `all` is set. A command that creates a stack declares its own. */
  readonly stack?: true;
  /** With `false`, the command also runs outside a project, and keeps the working directory. */
  readonly project?: false;
  readonly needs?: (options: Values) => Needs;
  /** For `--stack lab`: the lab's file that runs in place of the module, and its arguments. */
  readonly onLab?: (invocation: Invocation<Values>) => readonly [string, ...string[]];
  /** Ctrl-C ends the module at once, because it has nothing to clean up. */
  readonly stopsAtOnce?: true;
  /** Whole command lines. A test parses them. */
  readonly examples: readonly [string, ...string[]];
  readonly load: () => Promise<{ readonly run: Run<Values> }>;
}

/** Checks that the module's `run` takes the options of the definition. */
export const defineCommand = <const Own extends Options>(
  definition: CommandDefinition<Own, { readonly [Name in keyof Own]: ValueOf<Own[Name]> }>,
): CommandDefinition => definition;

/** A word that only groups commands, such as `secret`. */
export interface GroupDefinition {
  readonly name: string;
  readonly summary: string;
}
