import { requestLine } from "../lineServer";
import { MissingProgramError, run } from "../processes";

/** Environment variable with the address at which `hybrid preview` installs a missing renderer. */
export const installerVariable = "HYBRID_INSTALLER";

/** Like `run`. During `hybrid preview`, it waits for the installation of a missing program. */
export const runInstalled: typeof run = async (program, ...rest) => {
  try {
    return await run(program, ...rest);
  } catch (error) {
    const address = process.env[installerVariable];
    if (!(error instanceof MissingProgramError) || address === undefined) throw error;
    await requestLine(address, program);
    return run(program, ...rest);
  }
};
