import { isSimulated } from "../../config/run/simulatedRun";
import { UsageError } from "../base/command/exitCodes";
import { labStack } from "./selectStack";

/** Whether a command has the stack of the lab, but neither its state nor its simulated vendors. */
export const isOutsideItsLab = (stack: string): boolean => stack === labStack && !isSimulated();

/**
 * Only the programs of the lab have its state and its simulated vendors. Another command would contact the real ones.
 *
 * @throws UsageError for the stack of the lab
 */
export function refuseLab(stack: string): void {
  if (!isOutsideItsLab(stack)) return;
  throw new UsageError(
    `--stack: this command contacts real services, so it does not work on the lab, got '${stack}'`,
    `name another stack, or run 'hybrid status --stack ${stack}'`,
  );
}
