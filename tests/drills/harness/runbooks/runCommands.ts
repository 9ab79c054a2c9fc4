import { run } from "../../../../base/processes";
import { inside } from "../../grounds/daemons/command";

/** Environment variables of a command. */
export type Variables = Readonly<Record<string, string>>;

/** A command of a runbook failed. The message contains the command and its output. */
export class StepError extends Error {}

/**
 * Runs commands of a runbook with `sh -eu`.
 *
 * @param machine network namespace, by default that of the drill
 * @returns what it printed, without the last line break
 * @throws StepError if it fails
 */
export async function runCommands(
  commands: string,
  variables: Variables,
  machine?: string,
): Promise<string> {
  const args = ["-eu", "-c", commands];
  const [command, options] = machine === undefined ? ["sh", args] : inside(machine, "sh", ...args);
  const env = { ...process.env, ...variables };
  const { code, stdout, output } = await run(command, options, { env });
  if (code !== 0) throw new StepError(`${commands}\nexit code ${code}\n${output}`);
  return stdout.trimEnd();
}
