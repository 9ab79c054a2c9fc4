import { unsetSkipCheckpoints } from "../../base/pulumi/checkpoints";
import { version } from "../../package.json";
import { exitCodes } from "../base/command/exitCodes";
import { parseCommandLine } from "../base/command/parser";
import { commands } from "./commands";
import { invoke, type Process } from "./invoke";

/** Runs the words after `hybrid`. @returns the exit code @throws the error of the command */
export async function runCommandLine(words: readonly string[], own: Process): Promise<number> {
  // The owner may have exported it for a plain preview. `runPulumi` sets it for each preview of ours.
  unsetSkipCheckpoints();
  const { streams } = own.machine;
  const parsed = parseCommandLine(commands, words, {
    version,
    print: (text) => void streams.stdout.write(text),
    printError: (text) => void streams.stderr.write(text),
  });
  if (parsed === "help") return exitCodes.success;
  return parsed === "invalid" ? exitCodes.invalidInput : invoke(parsed, own);
}
