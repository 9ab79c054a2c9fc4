import { simulatedVariable } from "../../config/base/pulumi/simulatedRun";
import { UsageError } from "../base/command/exitCodes";
import { labStack } from "./selectStack";

/**
 * Only the programs of the lab have its state and its simulated vendors. Another command would contact the real ones.
 *
 * @throws UsageError for the stack of the lab
 */
export function refuseLab(stack: string): void {
  if (stack !== labStack || simulatedVariable in process.env) return;
  throw new UsageError(
    `--stack: this command contacts real services, so it does not work on the lab, got '${stack}'. Fix: name another stack, or run 'hybrid status --stack ${stack}'`,
  );
}
