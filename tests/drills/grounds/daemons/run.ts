import { cpSync, lstatSync, writeFileSync } from "node:fs";
import {
  cannotRun,
  type Drill,
  type Interruptible,
  problemsOf,
  runDrill,
} from "../../harness/drill";

/** A row of a table, by column. */
export type Row = Readonly<Record<string, string | number>>;

/** The result of a run. */
export interface Report {
  readonly outcomes: readonly { readonly name: string; readonly problems: readonly string[] }[];
  readonly tables: Readonly<Record<string, readonly Row[]>>;
}

/** What the drills of one run share. */
export interface DaemonStage extends Interruptible {
  /** Measurements that the report shows, by title. */
  readonly tables?: ReadonlyMap<string, readonly Row[]>;
}

export const argumentOf = (name: string): string | undefined => {
  const index = process.argv.indexOf(`--${name}`);
  return index === -1 ? undefined : process.argv[index + 1];
};

/** Settings of a run, from the command line and the environment. */
export const options = {
  seed: Number(argumentOf("seed") ?? 1),
  /** Run only drills with this text in their name. */
  only: argumentOf("only") ?? "",
  /** File for the report as JSON. */
  report: argumentOf("report"),
  /** Directory for the logs of all daemons; without it, they are deleted with the namespaces. */
  logs: argumentOf("logs"),
  /** Directory for a sample backup, which the drills `volumes`, `shares` and `postgres` then write instead of their scenarios. */
  record: argumentOf("record"),
  /** Full counts, which take hours. */
  soak: process.env["SOAK"] === "1",
} as const;

/**
 * Runs drills one after the other on one stage, and prints the result.
 *
 * @returns the exit code: 0 if all passed, 1 if one failed, 3 if this machine cannot run one
 */
export async function runDrills<On extends DaemonStage>(
  stage: On,
  drills: readonly Drill<On>[],
): Promise<number> {
  const chosen = drills.filter(({ name }) => name.includes(options.only));
  if (chosen.length === 0) {
    const names = [...new Set(drills.map(({ name }) => name))].join(", ");
    throw new Error(`--only ${options.only}: matches no drill. Drills: ${names}`);
  }
  const outcomes: Report["outcomes"][number][] = [];
  for (const drill of chosen) {
    console.log(`${drill.name}: ${drill.description}`);
    const result = await runDrill(drill, stage, (text) => process.stdout.write(text));
    const { checkCount, isSkipped, seconds } = result;
    const problems = problemsOf(result);
    outcomes.push({ name: drill.name, problems });
    const failed = stage.signal.aborted ? "INTERRUPTED" : "FAILED";
    const outcomeOfRun = problems.length === 0 ? "passed" : failed;
    const outcome = isSkipped ? "SKIPPED" : outcomeOfRun;
    const checks = checkCount === 1 ? "1 check" : `${checkCount} checks`;
    const line = `${drill.name}: ${outcome}, ${checks}, ${seconds.toFixed(0)} s`;
    console.log(["", ...problems, line].join("\n"));
    // An earlier failure remains a failure.
    if (isSkipped && outcomes.filter((one) => one.problems.length > 0).length === 1)
      return cannotRun;
    // Later drills depend on the steps that this drill did not complete.
    if (result.failure !== undefined) break;
  }
  const tables = Object.fromEntries(stage.tables ?? []);
  for (const [title, rows] of Object.entries(tables)) {
    console.log(title);
    console.table(rows);
  }
  const report: Report = { outcomes, tables };
  if (options.report !== undefined) writeFileSync(options.report, JSON.stringify(report));
  const isComplete = outcomes.length === chosen.length;
  return isComplete && outcomes.every(({ problems }) => problems.length === 0) ? 0 : 1;
}

/** Copies the logs of the daemons below a directory to `--logs`, if it is given. */
export function keepLogs(directory: string): void {
  if (options.logs === undefined) return;
  cpSync(directory, options.logs, {
    recursive: true,
    filter: (file) =>
      lstatSync(file).isDirectory()
        ? !/(\/data|--copies)$/.test(file)
        : /\.(log|cnf|conf)$/.test(file),
  });
}
