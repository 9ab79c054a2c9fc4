import { MissingProgramError, run } from "../../config/processes";
import { pulumiEnvironment } from "../../config/pulumiCommand";
import { rcloneEnvironment } from "../backup/rclone";
import { type RunProgram, UnavailableError } from "./checkContext";

/** Runs a program of this machine. */
export const runProgram: RunProgram = async (command, args, environment = {}) => {
  const env = { ...pulumiEnvironment(rcloneEnvironment()), ...environment };
  try {
    return await run(command, args, { env });
  } catch (error) {
    if (!(error instanceof MissingProgramError)) throw error;
    const fix = `install ${command}; the check 'versions' prints the command`;
    throw new UnavailableError(`${command} is not installed`, fix);
  }
};
