import { projectDirectory } from "../config/root";
import { exitCodeOf, exitCodes } from "./base/command/exitCodes";
import { command, runMain } from "./base/command/runMain";
import { thisMachine } from "./base/machine";
import { commands } from "./commandLine/commands";
import { runCommandLine } from "./commandLine/runCommandLine";
import { completeWord } from "./commands/completion/definition";

/* The command `hybrid`: docs/commands.md. */

async function complete(words: readonly string[]): Promise<number> {
  const { completionsOf } = await import("./commands/completion/candidates");
  for (const line of completionsOf(commands, words, projectDirectory())) console.log(line);
  return exitCodes.success;
}

const words = process.argv.slice(2);
if (words[0] === completeWord) runMain(() => complete(words.slice(1)));
else {
  command(
    (interruption, stopAtOnce) =>
      runCommandLine(words, { machine: thisMachine, interruption, stopAtOnce }),
    exitCodeOf,
  );
}
