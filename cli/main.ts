import { projectDirectory } from "../config/root";
import { version } from "../package.json";
import { commands } from "./commandLine/commands";
import { exitCodeOf, exitCodes } from "./base/command/exitCodes";
import { invoke } from "./commandLine/invoke";
import { parseCommandLine } from "./base/command/parser";
import { completeWord } from "./commands/completion/definition";
import { command, runMain } from "./base/command/runMain";

/* The command `hybrid`: docs/commands.md. */

async function complete(words: readonly string[]): Promise<number> {
  const { candidates } = await import("./commands/completion/candidates");
  for (const line of candidates(commands, words, projectDirectory())) console.log(line);
  return exitCodes.success;
}

function start(words: readonly string[]): void {
  const parsed = parseCommandLine(commands, words, {
    version,
    print: (text) => void process.stdout.write(text),
    printError: (text) => void process.stderr.write(text),
  });
  if (parsed === "help") process.exitCode = exitCodes.success;
  else if (parsed === "invalid") process.exitCode = exitCodes.invalidInput;
  else command((interruption, stopAtOnce) => invoke(parsed, interruption, stopAtOnce), exitCodeOf);
}

const words = process.argv.slice(2);
if (words[0] === completeWord) runMain(() => complete(words.slice(1)));
else start(words);
