import { exitCodes } from "../../base/command/exitCodes";
import { findProject } from "../../deploy/interview/project";
import type { AnswerOptions } from "../../deploy/interview/questions";
import type { Invocation } from "../../stack/command";
import { initProject } from "./initProject";

export async function run(invocation: Invocation<AnswerOptions>): Promise<number> {
  const { options, interruption, terminal, open, prepare, keyMaker } = invocation;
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
