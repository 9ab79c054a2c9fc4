import type { Invocation } from "../../stack/command";
import { exitCodes } from "../../base/command/exitCodes";
import { initProject } from "./initProject";
import { findProject } from "../../deploy/interview/project";
import type { Options } from "../../deploy/interview/questions";

export async function run({
  directory: typedIn,
  options,
  interruption,
  terminal,
  prepare,
  hetzner,
  proxmox,
}: Invocation<Options>): Promise<number> {
  const directory = findProject(typedIn);
  const installPulumi = async (): Promise<NodeJS.ProcessEnv> => {
    await prepare({ tools: ["pulumi"] });
    return process.env;
  };
  const dialog = await terminal.dialog();
  try {
    await initProject({
      directory,
      dialog,
      options,
      env: process.env,
      interruption,
      installPulumi,
      hetzner,
      proxmox,
    });
  } catch (error) {
    if (!interruption.aborted) throw error;
    throw new Error("Interrupted. Run 'hybrid init' again to go on.", { cause: error });
  }
  return exitCodes.success;
}
