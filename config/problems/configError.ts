import { RunError } from "../../base/pulumi/runError";
import { findingLines } from "./finding";
import type { Change, Remedy } from "./fix";
import { printedEdit, printedFix, printsCommand } from "./printedFix";
import type { Problem } from "./problem";
import { isInCode, keyName, worded } from "./wording";
import { isDecrypted, secretMask, withoutDecrypted } from "./decrypted";
import type { StackDocument } from "../file/stackDocument";

function encryptedSettingCommand(path: string, stack: string | undefined): string {
  const inStack = stack ? ` --stack ${stack}` : "";
  return `pulumi config set${inStack} --secret --path 'hybrid:${path}'`;
}

/** Formats a problem with its fix. @param asEdit prints an edit also where a command would work */
export function formatProblem(
  problem: Problem,
  stack?: string,
  file?: StackDocument,
  asEdit = false,
): string {
  const label = problem.label ?? keyName(problem.path);
  const message = withoutDecrypted(problem.message);
  const ofFinding = problem.finding ? findingLines(problem.finding).map(withoutDecrypted) : [];
  const withFix = (fix: string): string =>
    [`${label}: ${message}`, `fix: ${fix}`, ...ofFinding].join("\n    ");

  // The usual fix can contain the corrected value, and would store it in clear.
  const hidesValue = isDecrypted(problem.path) && message.includes(secretMask);
  if (hidesValue && isInCode())
    return withFix("correct the secret from which the program takes it");
  if (hidesValue) return withFix(encryptedSettingCommand(problem.path, stack));

  const edit = asEdit ? printedEdit(problem, stack, file) : undefined;
  return withFix(withoutDecrypted(edit ?? printedFix(problem, stack, file)));
}

const editFirst =
  "Edit the file before you run a command of Pulumi: it writes all values again as it has read them.";

const lastFirst = "Edit from the end of the file: a removal changes later lines and indices.";

const removesEntry = ({ path, value }: Change): boolean =>
  value === undefined && /\d\]$/.test(path);

/** The change of a remedy that consists of nothing else. */
function onlyChangeOf(remedy: Remedy): Change | undefined {
  if (remedy.kind !== "changes" || remedy.alternative) return undefined;
  return remedy.changes.length === 1 ? remedy.changes[0] : undefined;
}

/** The entry of a list whose removal is the whole fix. */
export function removedEntry(problem: Problem): string | undefined {
  const change = onlyChangeOf(problem.remedy);
  return change !== undefined && removesEntry(change) ? change.path : undefined;
}

/** Whether a fix may give other entries of a list, or other records of a zone file, another place. */
function mayMoveEntries(problem: Problem): boolean {
  const { remedy } = problem;
  if (remedy.kind === "changes") return remedy.changes.some(removesEntry);
  return remedy.kind !== "secret" && remedy.movesEntries === true;
}

/** Whether a printed command would rewrite a value that the engine has misread. */
function risksMisreadValue(problems: readonly Problem[], file: StackDocument | undefined): boolean {
  const hasMisreadValue = problems.some(({ isMisread }) => isMisread);
  return hasMisreadValue && problems.some((problem) => printsCommand(problem.remedy, file));
}

function headingOf(problemCount: number, stack: string | undefined): string {
  const count = problemCount === 1 ? "1 problem" : `${problemCount} problems`;
  if (isInCode()) return `The settings have ${count}:`;
  const fileName = stack === undefined ? "The stack file" : `Pulumi.${stack}.yaml`;
  return `${fileName} has ${count}:`;
}

function reportOf(problems: readonly Problem[], stack?: string, file?: StackDocument): string {
  // After a fix that moves entries, the index in a command would name another entry.
  const isOfFile = file !== undefined && file.program === undefined;
  const asEdits = isOfFile && problems.length > 1 && problems.some(mayMoveEntries);
  const lines = [headingOf(problems.length, stack)];
  for (const problem of problems) lines.push(`  ${formatProblem(problem, stack, file, asEdits)}`);
  if (asEdits) lines.push(lastFirst);
  if (risksMisreadValue(problems, file)) lines.push(editFirst);
  return lines.join("\n");
}

/** All problems of a stack file in one message. Pulumi prints a RunError without a stack trace. */
export class ConfigError extends RunError {
  public readonly isInvalidInput = true;
  public readonly problems: readonly Problem[];

  /**
   * @param stack name of the stack; if absent, the commands change the selected stack
   * @param file for the lines of edits
   */
  public constructor(problems: readonly Problem[], stack?: string, file?: StackDocument) {
    super(worded(reportOf(problems, stack, file)));
    this.name = "ConfigError";
    this.problems = problems;
  }
}
