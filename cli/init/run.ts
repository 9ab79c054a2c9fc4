import type { Invocation } from "../commandLine/definition";
import { exitCodes } from "../commandLine/exitCodes";
import { ensureTools } from "../tools/ensureTools";
import { openDialog } from "./dialog";
import { initProject } from "./initProject";
import { findProject } from "./project";
import type { Options } from "./questions";

export async function run({
  directory: typedIn,
  options,
  interruption,
}: Invocation<Options>): Promise<number> {
  const directory = findProject(typedIn);
  const installPulumi = async (): Promise<NodeJS.ProcessEnv> => {
    await ensureTools(["pulumi"], interruption);
    return process.env;
  };
  const dialog = await openDialog(interruption);
  try {
    await initProject({
      directory,
      dialog,
      options,
      env: process.env,
      interruption,
      installPulumi,
    });
  } catch (error) {
    if (!interruption.aborted) throw error;
    throw new Error("Interrupted. Run 'hybrid init' again to go on.", { cause: error });
  }
  return exitCodes.success;
}
