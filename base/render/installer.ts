import { requestLine } from "../lineServer";
import { MissingProgramError, run } from "../processes";

/** Environment variable with the port at which `hybrid preview` installs a missing renderer. */
export const installerVariable = "HYBRID_INSTALLER_PORT";

/** Like `run`. During `hybrid preview`, it waits for the installation of a missing program. */
export const runInstalled: typeof run = async (program, ...rest) => {
  try {
    return await run(program, ...rest);
  } catch (error) {
    const port = process.env[installerVariable];
    if (!(error instanceof MissingProgramError) || port === undefined) throw error;
    await requestLine(Number(port), program);
    return run(program, ...rest);
  }
};
