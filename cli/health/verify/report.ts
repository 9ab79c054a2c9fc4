import { resultLines } from "../checks/report";
import { type CheckResult, exitCode } from "../checks/runChecks";

const labels = {
  ok: "ok",
  warning: "warning",
  problem: "PROBLEM",
  unknown: "not checked",
} as const;
const conclusions = [
  "all checks passed",
  "problems found",
  "no problems found, but not all checks ran",
];
/** Longer lists would push the other columns off the screen. */
const maximumSubjectLength = 40;

/** Joins the results that differ only in their subject, and passed. */
function merged(results: readonly CheckResult[]): readonly CheckResult[] {
  const groups = Map.groupBy(results, (result) =>
    result.outcome === "ok" ? `${result.check} ${result.seen}` : result,
  );
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (!first) return [];
    const names = group.map(({ subject }) => subject).join(", ");
    const isLong = group.length > 1 && names.length > maximumSubjectLength;
    return { ...first, subject: isLong ? `${first.subject} and ${group.length - 1} more` : names };
  });
}

/** A line for each result. A fix stands below the last one of the results that share it. */
export function reportText(results: readonly CheckResult[]): string {
  const body = resultLines(merged(results), labels, "      ");
  return [...body, "", conclusions[exitCode(results)]].join("\n");
}
