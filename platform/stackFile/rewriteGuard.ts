import { ConfigError, formatProblem } from "../../config/problems/configError";
import type { Features } from "../plans/feature";
import { readStackFileAt, StackFileError } from "./stackFile";

/**
 * Call this before `pulumi stack init` or a run, which add the settings of the encryption to a stack file.
 * Pulumi then writes all values as it has read them, `1.10` as `1.1`. No check can find that afterwards.
 *
 * @param warn receives the values that may be meant as Pulumi reads them
 * @throws StackFileError with the values that would change, or if the engine cannot read the file
 */
export function refuseMisreadValues(
  path: string,
  stack: string,
  warn: (message: string) => void,
  features?: Features,
): void {
  const file = readStackFileAt(path, features);
  // With a passphrase and its salt, Pulumi has nothing to add.
  const has = (key: string): boolean => file.yaml.nodeAt([key]) !== undefined;
  if (has("encryptionsalt") && !has("secretsprovider")) return;
  const misread = file.problems.filter(({ isMisread }) => isMisread);
  for (const problem of misread) if (problem.isWarning) warn(formatProblem(problem, stack, file));
  const errors = misread.filter(({ isWarning }) => !isWarning);
  if (errors.length > 0) throw new StackFileError(new ConfigError(errors, stack, file).message);
}
