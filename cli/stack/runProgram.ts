import { MissingProgramError, run } from "../../config/processes";
import { PulumiCli } from "../../config/pulumi/cli";
import { pulumiEnvironment, runPulumi } from "../../config/pulumi/process";
import { rcloneEnvironment } from "./bucket/rclone";
import { type RunProgram, UnavailableError } from "./checkContext";

const notInstalled =
  (command: string) =>
  (error: unknown): never => {
    if (!(error instanceof MissingProgramError)) throw error;
    throw new UnavailableError(`${command} is not installed`, error.fix);
  };

/** Runs a program of this machine. */
export const runProgram: RunProgram = (command, args, environment = {}) => {
  const env = { ...pulumiEnvironment(rcloneEnvironment()), ...environment };
  return run(command, args, { env }).catch(notInstalled(command));
};

/** A failure of Pulumi makes the result of a check unknown. */
export const pulumiOfChecks = (stack: string): PulumiCli =>
  new PulumiCli({
    stack,
    start: (args, options) => runPulumi(args, options).catch(notInstalled("pulumi")),
    explain: ({ summary, fix }) => new UnavailableError(summary, fix),
  });
