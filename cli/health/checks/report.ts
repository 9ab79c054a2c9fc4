import { worded } from "../../../config/problems/wording";
import { table } from "../../base/terminal/table";
import { reportJson } from "../../base/terminal/printable";
import { type CheckResult, exitCode } from "./runChecks";

const labels = { ok: "ok", warning: "warning", problem: "PROBLEM", unknown: "unknown" } as const;

const conclusions = {
  0: "no problems found",
  1: "problems found: fix them before you deploy",
  2: "no problems found, but some checks could not run: fix their causes before you deploy",
} as const;

/** One line for each result, and the fix below it, after `beforeFix`. */
export function resultLines(
  results: readonly CheckResult[],
  outcomes: Readonly<Record<CheckResult["outcome"], string>>,
  beforeFix: string,
): readonly string[] {
  const rows = results.map(({ check, subject, outcome, seen }) => [
    outcomes[outcome],
    check,
    // Here, because the words of code are longer, and the columns must stay in line.
    worded(subject),
    seen,
  ]);
  const lines = table(rows).split("\n");
  return results.flatMap(({ fix }, index) => {
    // One cause can affect several results. Their common fix is printed once, below the last one.
    const isLast = fix !== results[index + 1]?.fix;
    return [lines[index] ?? "", ...(fix !== undefined && isLast ? [beforeFix + fix] : [])];
  });
}

/** The report for a terminal. */
export const formatText = (
  results: readonly CheckResult[],
  conclusion: string = conclusions[exitCode(results)],
): string => [...resultLines(results, labels, "           fix: "), "", conclusion, ""].join("\n");

/** The report for `--json`. */
export const formatJson = (stack: string, results: readonly CheckResult[]): string =>
  `${reportJson({ stack, exitCode: exitCode(results), findings: results.map(({ node: _node, isUnset: _isUnset, ...shown }) => shown) })}\n`;
