import { FixableError } from "../../config/base/fixableError";
import { exitCodes } from "../base/command/exitCodes";
import { isCommand } from "../base/command/parser";
import { command } from "../base/command/runMain";
import { thisMachine } from "../base/machine";
import type { Command, Invocation } from "../stack/command";
import { useStoredPassphrase } from "../stack/passphrase";
import { commands } from "./commands";
import { runCommandLine } from "./runCommandLine";

interface AliasOptions {
  /** The script's own code for `exitCodes.incomplete`. */
  readonly incomplete?: number;
  /** The exit code after an error. Default: 1. */
  readonly errorCode?: (error: unknown) => number;
  /** Precedes the message of an error. */
  readonly prefix?: string;
  readonly overrides?: Partial<Command>;
}

/** A script stays in its directory, installs no tools, asks for no passphrase, and starts no lab. */
function asScript({ needs, ...definition }: Command): Command {
  const load = async () => {
    const { run } = await definition.load();
    return {
      run: (invocation: Invocation<never>) => {
        if (needs?.(invocation.options).passphrase) useStoredPassphrase(invocation.stack);
        return run(invocation);
      },
    };
  };
  return { ...definition, project: false, onLab: () => undefined, load };
}

/** The words of options: `--name=value` for each text that is not empty, and `--name` for each `true`. */
export const optionWords = (
  options: Readonly<Record<string, string | boolean | readonly string[] | undefined>>,
): readonly string[] =>
  Object.entries(options).flatMap(([name, values]) =>
    [values]
      .flat()
      .flatMap((value) => (value ? `--${name}${value === true ? "" : `=${value}`}` : [])),
  );

/** Reads a switch of a make target. `REPLACE=0` must not replace anything. */
export function isSwitchedOn(variable: string, value: string): boolean {
  if (/^(1|y|yes|true|on)$/i.test(value)) return true;
  if (/^(0|n|no|false|off|)$/i.test(value)) return false;
  throw new FixableError(
    `${variable}: expected 1 or 0, got '${value}'`,
    `${variable}=1, or omit it`,
  );
}

/** Runs the script of an earlier release. @param wordsOf translates its arguments to the words after `hybrid` */
export function runAlias(
  wordsOf: (args: string[]) => readonly string[],
  { incomplete = exitCodes.incomplete, errorCode, prefix = "", overrides }: AliasOptions = {},
): void {
  const table = commands.map((entry) =>
    isCommand(entry) ? asScript({ ...entry, ...overrides }) : entry,
  );
  command(async (interruption, stopAtOnce) => {
    try {
      const own = { machine: thisMachine, interruption, stopAtOnce };
      const code = await runCommandLine(wordsOf(process.argv.slice(2)), own, table);
      return code === exitCodes.incomplete ? incomplete : code;
    } catch (error) {
      if (error instanceof Error) error.message = prefix + error.message;
      throw error;
    }
  }, errorCode);
}
