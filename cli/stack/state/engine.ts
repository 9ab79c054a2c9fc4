import { FixableError } from "../../../base/fixableError";

/** The recovery failed. The message contains the reason and the fix. */
export class RecoveryError extends FixableError {}

/** The JSON document in the output of a command. Warnings can precede or follow it. */
export function jsonOf(output: string): unknown {
  const [start, end] = [output.search(/^\{/m), output.lastIndexOf("}")];
  if (start < 0) throw new RecoveryError(`Pulumi returned no JSON: ${output.trim()}`);
  return JSON.parse(output.slice(start, end + 1));
}
