import { RunError } from "../base/pulumi/runError";
import { printedEdit, printedFix, printsCommand } from "./printedFix";
import { type Problem, remedyOf } from "./problem";
import type { ParsedStackFile } from "../file/parsedStackFile";
import { isInCode, keyName } from "./wording";
import { isDecrypted, secretMask, withoutDecrypted } from "./decrypted";

/** Formats a problem with its fix. */
export function formatProblem(
  problem: Problem,
  stack?: string,
  file?: ParsedStackFile,
  asEdit = false,
): string {
  const message = withoutDecrypted(problem.message);
  const edit = asEdit ? printedEdit(problem, stack, file) : undefined;
  // The usual fix can contain the corrected value, and would store it in clear.
  const fix =
    isDecrypted(problem.path) && message.includes(secretMask)
      ? `pulumi config set${stack ? ` --stack ${stack}` : ""} --secret --path 'hybrid:${problem.path}'`
      : withoutDecrypted(edit ?? printedFix(problem, stack, file));
  return `${problem.label ?? keyName(problem.path)}: ${message}\n    fix: ${fix}`;
}

const editFirst =
  "Edit the file before you run a command of Pulumi: it writes all values again as it has read them.";

const lastFirst = "Edit from the end of the file: a removal changes later lines and indices.";

/** The entry of a list whose removal is the whole fix. */
export function removedEntry(problem: Problem): string | undefined {
  const remedy = remedyOf(problem);
  const [change, other] = remedy.kind === "changes" && !remedy.alternative ? remedy.changes : [];
  return !other && change?.value === undefined ? change?.path.match(/.*\d\]$/)?.[0] : undefined;
}

/** Whether a fix may give other entries of a list, or other records of a zone file, another place. */
const shifts = (problem: Problem): boolean =>
  removedEntry(problem) !== undefined ||
  (remedyOf(problem).kind === "edit" && /\d\](\.name)?$/.test(problem.path)) ||
  /^dns\.zones\[\d+\]\.file$/.test(problem.path);

/** All problems of a stack file in one message. Pulumi prints a RunError without a stack trace. */
export class ConfigError extends RunError {
  public readonly isInvalidInput = true;
  public readonly problems: readonly Problem[];

  /**
   * @param stack name of the stack; if absent, the commands change the selected stack
   * @param file for the lines of edits
   */
  public constructor(problems: readonly Problem[], stack?: string, file?: ParsedStackFile) {
    const name = stack === undefined ? "The stack file" : `Pulumi.${stack}.yaml`;
    const subject = isInCode() ? "The settings have" : `${name} has`;
    const count = problems.length === 1 ? "1 problem" : `${problems.length} problems`;
    // After such a fix, the index in a command would name another entry.
    const asEdits = file !== undefined && problems.length > 1 && problems.some(shifts);
    const lines = problems.map((problem) => `  ${formatProblem(problem, stack, file, asEdits)}`);
    if (asEdits) lines.push(lastFirst);
    const isAtRisk =
      problems.some(({ isMisread }) => isMisread) &&
      problems.some((one) => printsCommand(remedyOf(one), file));
    super([`${subject} ${count}:`, ...lines, ...(isAtRisk ? [editFirst] : [])].join("\n"));
    this.name = "ConfigError";
    this.problems = problems;
  }
}
