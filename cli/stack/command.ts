import type {
  CommandDefinition,
  Input,
  OptionDefinitions,
  OptionValues,
} from "../base/command/definition";
import type { StackContext } from "./context";

/*
 * A command is a definition and a module. `hybrid --help` loads every definition, so a definition imports
 * nothing but this file and constants. `load` imports the module.
 */

/** The argument of a command's `run`. */
export type Invocation<Values = object> = StackContext & Input<Values>;

/** @returns one of `exitCodes`. The message of an error is printed, and `exitCodeOf` gives its code */
export type Run<Values> = (invocation: Invocation<Values>) => Promise<number> | number;

export interface Command<
  Own extends OptionDefinitions = OptionDefinitions,
  Values = never,
> extends CommandDefinition<Own, Values> {
  readonly load: () => Promise<{ readonly run: Run<Values> }>;
}

/** Checks that the module's `run` takes the options of the definition. */
export const defineCommand = <const Own extends OptionDefinitions>(
  definition: Command<Own, OptionValues<Own>>,
): Command => definition;
