import { isInsideLab } from "../config/run/simulatedRun";
import { projectDirectory } from "../base/root";
import { exitCodeOf, exitCodes } from "./base/command/exitCodes";
import { command, runMain } from "./base/command/runMain";
import { thisMachine } from "./base/machine";
import { nodeAdvisory } from "./base/tools/nodeAdvisory";
import { commands } from "./commandLine/commands";
import { runCommandLine } from "./commandLine/runCommandLine";
import { completeWord } from "./commands/completion/completeWord";

/* The command `hybrid`: docs/reference/commands.md. */

async function complete(words: readonly string[]): Promise<number> {
  const { completionsOf } = await import("./commands/completion/candidates");
  for (const line of completionsOf(commands, words, projectDirectory())) console.log(line);
  return exitCodes.success;
}

const words = process.argv.slice(2);
if (words[0] === completeWord) runMain(() => complete(words.slice(1)));
else {
  const advisory = isInsideLab() ? undefined : nodeAdvisory(process.versions.node);
  // Each new shell runs `hybrid completion`, and a script may read both streams of `--json`.
  if (advisory && words[0] !== "completion" && !words.includes("--json")) {
    console.error(`warning: node: ${advisory.seen}.\n  Fix: ${advisory.fix}`);
  }
  command(
    (interruption, stopAtOnce) =>
      runCommandLine(words, { machine: thisMachine, interruption, stopAtOnce }),
    exitCodeOf,
  );
}
