import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { replaceFile } from "../../../../base/replaceFile";
import { runSync } from "../../../../base/processes";
import { root } from "../../../../base/root";
import { UsageError } from "../entry";

export const outcomes = ["passed", "failed", "not run"] as const;
export type Outcome = (typeof outcomes)[number];

export interface Result {
  readonly drill: string;
  readonly outcome: Outcome;
  readonly checks: number;
  readonly processorSeconds: number;
}

/** The latest result of a drill. */
export interface Row extends Result {
  /** Ends in `+` if the checkout had uncommitted changes. */
  readonly commit: string;
  /** In UTC, to the minute. */
  readonly ended: string;
}

const recordPath = "tests/drills/results.tsv";
export const recordFile: string = path.join(root, recordPath);

const header = ["drill", "commit", "ended", "outcome", "checks", "processor seconds"].join("\t");

/** The rows by drill. */
export function readRecord(file: string): Map<string, Row> {
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  const rows = lines.flatMap((line, index): Row[] => {
    if ([header, ""].includes(line.trim())) return [];
    const [drill = "", commit = "", ended = "", text, ...counts] = line.trim().split("\t");
    const [checks = NaN, processorSeconds = NaN] = counts.map(Number);
    const outcome = outcomes.find((one) => one === text);
    if (outcome !== undefined && Number.isFinite(checks + processorSeconds)) {
      return [{ drill, commit, ended, outcome, checks, processorSeconds }];
    }
    throw new UsageError(`${file}:${index + 1}: not a result, got '${line}'. Fix: delete the line`);
  });
  return new Map(rows.map((row) => [row.drill, row]));
}

/** Replaces the row of one drill. A machine that cannot run the drill keeps the result of another. */
export function record(file: string, row: Row): void {
  const rows = readRecord(file);
  const former = rows.get(row.drill)?.outcome ?? "not run";
  if (row.outcome === "not run" && former !== "not run") return;
  const lines = [...rows.set(row.drill, row).values()].map((one) =>
    [one.drill, one.commit, one.ended, one.outcome, one.checks, one.processorSeconds].join("\t"),
  );
  replaceFile(file, `${[header, ...lines.toSorted()].join("\n")}\n`);
}

/** The last commit that changed more than the record, so that committing a result does not outdate it. */
export function currentCommit(cwd = root): string {
  const git = (...args: readonly string[]): string =>
    runSync("git", [...args, "--", ".", `:!${recordPath}`], { cwd }).stdout;
  const commit = git("log", "-1", "--format=%H").slice(0, 8);
  return commit !== "" && git("status", "--porcelain") === "" ? commit : `${commit}+`;
}

export const hasPassedAt = (commit: string, row: Row | undefined): boolean =>
  row?.outcome === "passed" && row.commit === commit && !commit.endsWith("+");
