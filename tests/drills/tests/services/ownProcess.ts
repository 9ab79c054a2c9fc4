import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { program, root } from "../../../../base/root";
import { descendants, stillRunning } from "../../../support/processes";
import { until } from "../../grounds/daemons/command";
import { dnsNeeds, type Needs, missingPrerequisites } from "../../grounds/daemons/prerequisites";
import type { Report } from "../../grounds/daemons/run";
import { drillsNamed } from "../../harness/registry";

/** `describe` where a drill can run; skipped elsewhere. */
export const describeDrill = (
  title: string,
  tests: () => void,
  needs: Needs = dnsNeeds,
  missing = missingPrerequisites(needs),
): void => {
  if (missing.length === 0) describe(title, tests);
  else describe.skip(`${title} (cannot run here: ${missing.join("; ")})`, tests);
};

/** Starts a drill. The kernel kills it when this process exits. */
export function startDrill(name: string, ...options: readonly string[]): ChildProcess {
  const [file = name] = drillsNamed(name).flatMap(({ programs = [] }) => programs);
  const command = [process.execPath, ...program(file), ...options];
  return spawn("setpriv", ["--pdeathsig", "KILL", ...command], {
    cwd: root,
    stdio: ["ignore", "pipe", "pipe"],
  });
}

/** Runs a drill. @throws Error with its output when it ends without a report */
export async function reportOf(name: string, ...options: readonly string[]): Promise<Report> {
  const directory = mkdtempSync(path.join(tmpdir(), `${name}-drill-`));
  try {
    const file = path.join(directory, "report.json");
    const child = startDrill(name, "--report", file, ...options);
    let progress = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream?.setEncoding("utf8").on("data", (text: string) => (progress += text));
    }
    await once(child, "close");
    if (!existsSync(file)) throw new Error(`the drill ended without a report\n${progress}`);
    return JSON.parse(readFileSync(file, "utf8")) as Report;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The problems of each run of the drill with this name. */
export const problemsOf = ({ outcomes }: Report, name: string): readonly (readonly string[])[] =>
  outcomes.filter((outcome) => outcome.name === name).map(({ problems }) => problems);

/**
 * Stops a drill once it has started the given number of processes.
 *
 * @returns the processes that still run
 */
export async function leftAfter(
  signal: NodeJS.Signals,
  name: string,
  processCount: number,
): Promise<readonly number[]> {
  const child = startDrill(name);
  child.stdout?.resume();
  child.stderr?.resume();
  const { pid = 0 } = child;
  const isStarted = (): Promise<boolean> =>
    Promise.resolve(descendants(pid).length >= processCount);
  if ((await until(isStarted, 600)) === undefined) throw new Error(`${name}: did not start`);
  const started = descendants(pid);
  const ended = once(child, "close");
  child.kill(signal);
  await ended;
  await until(() => Promise.resolve(stillRunning(started).length === 0), 300);
  return stillRunning(started);
}

/** Tests that a drill runs and passes all its scenarios. */
export function describeScenarios(
  name: string,
  scenarioCount: number,
  needs: Needs,
  ...options: readonly string[]
): void {
  describeDrill(
    `the ${name} drill`,
    () => {
      it("passes every scenario", async () => {
        const { outcomes } = await reportOf(name, ...options);
        expect(outcomes.filter(({ problems }) => problems.length > 0)).toEqual([]);
        expect(outcomes).toHaveLength(scenarioCount);
      });
    },
    needs,
  );
}
