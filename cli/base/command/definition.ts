import type { ToolName } from "../tools/recipes";

export interface OptionDefinition {
  readonly description: string;
  /** The name of its value: `time` gives `--at <time>`. An option without a value is a switch. */
  readonly value?: string;
  readonly short?: string;
  readonly choices?: readonly string[];
  /** The command also takes other values than `choices`, and checks them itself. */
  readonly isOpen?: true;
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

export type OptionDefinitions = Readonly<Record<string, OptionDefinition>>;

type ValueOf<Option> = Option extends { readonly repeats: true }
  ? readonly string[]
  : Option extends { readonly isRequired: true }
    ? string
    : Option extends { readonly value: string }
      ? string | undefined
      : boolean;

export type OptionValues<Own> = { readonly [Name in keyof Own]: ValueOf<Own[Name]> };

/** The words that follow the name of a command. */
export interface Input<Values = object> {
  readonly args: readonly string[];
  readonly options: Values;
}

/** What is prepared before a command runs. */
export interface Needs {
  readonly tools: readonly ToolName[];
  /** Pulumi's provider plugins, for a run of the engine with the real vendors. */
  readonly plugins?: boolean;
  /** `stored`: only from the environment or `keys/`. `optional` also asks on a terminal. `required` fails without it. */
  readonly passphrase?: "stored" | "optional" | "required";
}

export interface CommandDefinition<
  Own extends OptionDefinitions = OptionDefinitions,
  Values = never,
> {
  /** The words after `hybrid`: `up`, or `secret set`. */
  readonly name: string;
  /** One line in lower case, without a full stop. */
  readonly summary: string;
  /** Sentences for its help and the reference. */
  readonly details?: string;
  readonly arguments?: readonly ArgumentDefinition[];
  /** By name in camel case: `deleteData` is `--delete-data`. */
  readonly options?: Own;
  /**
   * Adds `--stack` and resolves it. A command that creates a stack declares its own. With `orAll`, `--all` takes its place.
   * With `optional`, the command needs no project, because a kubeconfig or the backend is enough. Without a project or a selected stack, the stack is empty.
   */
  readonly stack?: true | "optional" | "orAll" | undefined;
  /** With `false`, the command also runs outside a project, and keeps the working directory. */
  readonly project?: false;
  readonly needs?: (options: Values) => Needs;
  /** For `--stack lab`: the lab's file that runs in place of the module, and its arguments. */
  readonly onLab?: (
    input: Input<Values> & { readonly stack: string },
  ) => readonly [string, ...string[]] | undefined;
  /** It runs the engine, which reports the warnings of the stack file, and can rewrite that file. */
  readonly rewritesStackFile?: true;
  /** It changes the cluster by what the state says, so it stops if a backup of the state is newer. */
  readonly needsNewestState?: true;
  /** Its standard output is only a report, so its progress goes to standard error, as with `--json`. */
  readonly printsReport?: true;
  /** Ctrl-C ends the module at once, because it has nothing to clean up. */
  readonly stopsAtOnce?: true;
  /** Whole command lines. A test parses them. */
  readonly examples: readonly [string, ...string[]];
}

/** A word that only groups commands, such as `secret`. */
export interface GroupDefinition {
  readonly name: string;
  readonly summary: string;
}
