/** The result for one chart. */
export interface Result {
  /** Name and version. */
  readonly subject: string;
  /** Where the real chart contradicts the project. */
  readonly differences: Set<string>;
  /** What could not be checked, each with its fix. */
  readonly gaps: Set<string>;
  /** The images in its rendered objects. */
  readonly images: Set<string>;
  /** Number of custom resources that the API server has accepted. */
  accepted: number;
}

export const newResult = (subject: string): Result => ({
  subject,
  differences: new Set(),
  gaps: new Set(),
  images: new Set(),
  accepted: 0,
});

function verdictOf({ differences, gaps }: Result): "DIFFERS" | "NOT CHECKED" | "passed" {
  if (differences.size > 0) return "DIFFERS";
  return gaps.size > 0 ? "NOT CHECKED" : "passed";
}

/** A line for each chart with its findings below it, and the totals. */
export function reportOf(results: readonly Result[]): string {
  const lines = results.flatMap((result) => [
    `${result.subject}: ${verdictOf(result)}` +
      (result.accepted > 0 ? `; valid custom resources: ${result.accepted}` : ""),
    ...[...result.gaps, ...result.differences].map((line) => `  ${line.replaceAll(/\s+/g, " ")}`),
  ]);
  const count = (verdict: string): number =>
    results.filter((result) => verdictOf(result) === verdict).length;
  const fix =
    count("DIFFERS") === 0
      ? ""
      : ". Fix: correct the chart's entry, its values or its model (docs/development/drills.md#conformance)";
  const totals = `charts: ${count("passed")} passed, ${count("DIFFERS")} differ, ${count("NOT CHECKED")} not checked${fix}`;
  return `${[...lines, totals].join("\n")}\n`;
}

export function exitCodeOf(results: readonly Result[]): 0 | 1 | 2 {
  const verdicts = results.map(verdictOf);
  if (verdicts.includes("DIFFERS")) return 1;
  return verdicts.includes("NOT CHECKED") ? 2 : 0;
}
