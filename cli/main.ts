import { version } from "../package.json";
import { commands } from "./commandLine/commands";
import { exitCodeOf, exitCodes } from "./commandLine/exitCodes";
import { invoke } from "./commandLine/invoke";
import { parseCommandLine } from "./commandLine/parser";
import { command } from "./shared/command";

/* The command `hybrid`: docs/commands.md. */

const parsed = parseCommandLine(commands, process.argv.slice(2), {
  version,
  print: (text) => void process.stdout.write(text),
  printError: (text) => void process.stderr.write(text),
});

if (parsed === "help") process.exitCode = exitCodes.success;
else if (parsed === "invalid") process.exitCode = exitCodes.invalidInput;
else command((interruption, stopAtOnce) => invoke(parsed, interruption, stopAtOnce), exitCodeOf);
