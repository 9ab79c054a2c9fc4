import { projectDirectory } from "../../../base/root";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import { findProject } from "../../deploy/interview/project";
import type { AnswerOptions } from "../../deploy/interview/questions";
import type { Invocation } from "../../stack/command";
import { programOf } from "../../stack/readStack";
import { ownStacks } from "../../stack/selectStack";
import { initProject } from "./initProject";

/** A stack file beside a program with its own settings would be a second cluster that nothing deploys. */
function refuseProgram(directory: string, stack: string): void {
  let clusters: readonly unknown[] = [];
  try {
    clusters = programOf(directory, ownStacks(directory)[0] ?? stack)?.clusters ?? [];
  } catch {
    // The steps that follow report an unreadable file.
  }
  if (clusters.length === 0) return;
  throw new UsageError(
    `${directory}: has a program with the settings of its cluster, and this command writes a stack file`,
    `'pulumi stack init ${stack}', then 'hybrid secret list --stack ${stack}'`,
  );
}

export async function run(invocation: Invocation<AnswerOptions>): Promise<number> {
  const { options, interruption, terminal, open, prepare, keyMaker } = invocation;
  refuseProgram(projectDirectory(), typeof options.stack === "string" ? options.stack : "dev");
  const directory = findProject(invocation.directory);
  const dialog = await terminal.dialog();
  const { env } = process;
  const request = { directory, dialog, options, env, interruption, open, prepare, keyMaker };
  try {
    await initProject(request);
  } catch (error) {
    if (!interruption.aborted) throw error;
    throw new Error("Interrupted. Run 'hybrid init' again to go on.", { cause: error });
  }
  return exitCodes.success;
}
