import { commands } from "../../cli/commandLine/commands";
import { exitCodeOf, exitCodes } from "../../cli/base/command/exitCodes";
import { parseCommandLine } from "../../cli/base/command/parser";
import { command } from "../../cli/base/command/runMain";
import { thisMachine } from "../../cli/base/machine";
import { extended } from "../../cli/stack/context";
import { openContext } from "../../cli/stack/openContext";

/* `hybrid` in the terminal of a drill: the real parser and module, in this directory and with the lab's `pulumi`. */

command(async (interruption) => {
  const output = { version: "", print: console.log, printError: console.error };
  const parsed = parseCommandLine(commands, process.argv.slice(2), output);
  if (typeof parsed === "string") return exitCodes.invalidInput;
  const { definition, args, options } = parsed;
  const { run } = await definition.load();
  const stack = String(options["stack"]);
  const context = openContext(
    { directory: process.cwd(), stack, interruption, isVerbose: options["verbose"] === true },
    thisMachine,
  );
  return run(extended(context, { args, options: options as never }));
}, exitCodeOf);
