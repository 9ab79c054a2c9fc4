import { messageOf } from "../../../base/messageOf";
import { runSync } from "../../../base/processes";
import { program, root } from "../../../base/root";
import { cannotRun } from "./drill";

/* How the harness asks the program of a drill what this machine lacks, before make builds anything. */

const flag = "--prerequisites";

/**
 * With `--prerequisites`, prints what is missing and ends the process. A program calls it before it changes anything.
 *
 * @param missing each with its fix. A line about a file that make builds starts with its path in `.tools`
 */
export function exitIfOnlyPrerequisites(missing: () => readonly string[]): void {
  if (!process.argv.includes(flag)) return;
  const ofMachine = missing().filter((line) => !line.startsWith(".tools/"));
  for (const line of ofMachine) console.error(line);
  process.exit(ofMachine.length > 0 ? cannotRun : 0);
}

/** A program that fails in another way may need a package that make installs. Its real run reports that failure. */
export function missingForProgram(command: string): readonly string[] {
  const [file = "", ...args] = command.split(" ");
  const words = [...program(file), ...args, flag];
  const { code, stderr } = runSync(process.execPath, words, { cwd: root });
  return code === cannotRun ? stderr.trimEnd().split("\n") : [];
}

/** For the `missing` of a declaration: the error of a search that throws. */
export function failureOf(find: () => unknown): readonly string[] {
  try {
    find();
    return [];
  } catch (error) {
    return [messageOf(error)];
  }
}
