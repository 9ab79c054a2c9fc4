import { appendFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { messageOf } from "../../../base/messageOf";
import { root } from "../../../base/root";
import { CannotRunError } from "./cannotRunError";
import { stepsLeftTo } from "./runbooks/page";
import type { Stage } from "../grounds/cluster/stage";

/** The environment of a drill. After the abort signal, the drill ends at its next wait. */
export interface Interruptible {
  readonly signal: AbortSignal;
}

/** Tests the result of an incident or a change, by default on its own simulated cluster. */
export interface Drill<On extends Interruptible = Stage> {
  /** As in `make drill NAME=…`. */
  readonly name: string;
  /** Other names that `make drill` and the runbooks accept. */
  readonly aliases?: readonly string[];
  /** One line: what happens, and what is expected. */
  readonly description: string;
  readonly run: (context: DrillContext<On>) => Promise<void>;
}

export interface DrillResult {
  readonly seconds: number;
  readonly checkCount: number;
  /** A line for each failed check. */
  readonly problems: readonly string[];
  /** Why the drill did not reach its end. */
  readonly failure?: string;
  /** Whether the drill ended because this machine lacks something. */
  readonly isSkipped: boolean;
}

/** Exit code of a drill that cannot run on this machine. */
export const cannotRun = 3;

/** Failed checks, and the error that ended the drill; empty if the drill passed. */
export const problemsOf = ({ problems, failure }: DrillResult): readonly string[] =>
  failure === undefined ? problems : [...problems, failure];

/** Names the file that gets a line for each check, also from the programs that a drill starts. */
export const checksVariable = "DRILL_CHECKS";

/** The directory of the drills' logs. */
export const logs: string = path.join(root, ".tools", "log", "drills");

const pollMilliseconds = 500;
/** Long, because the machine may be busy. */
const timeoutSeconds = 300;

/** Jest has its own `Array` and `Object`, which `isDeepStrictEqual` tells apart from those of Node. */
const plain = (value: unknown): unknown =>
  value === undefined ? undefined : JSON.parse(JSON.stringify(value));

const shown = (value: unknown): string =>
  typeof value === "string" ? value : JSON.stringify(value);

function difference(seen: unknown, expected: unknown): string | undefined {
  if (isDeepStrictEqual(plain(seen), plain(expected))) return undefined;
  return `expected ${shown(expected)}, got ${shown(seen)}`;
}

const secondsSince = (start: number): number => (performance.now() - start) / 1_000;

/** Steps and checks of a running drill, and what it runs on. */
export class DrillContext<On extends Interruptible = Stage> {
  readonly problems: string[] = [];
  checkCount = 0;
  /** Steps of runbooks that ran, such as `lose-vps#look`. */
  readonly runSteps = new Set<string>();
  #step = "";

  public constructor(
    public readonly stage: On,
    private readonly say: (text: string) => void,
  ) {}

  /** Runs a part of the drill, and prints its name and duration. Steps do not overlap. */
  public async step<T>(name: string, work: () => Promise<T>): Promise<T> {
    this.stage.signal.throwIfAborted();
    this.#step = name;
    this.say(`${name} …\n`);
    const start = performance.now();
    const result = await work();
    this.measure(name, `${secondsSince(start).toFixed(1)} s`);
    return result;
  }

  /** Prints a figure that no check uses. */
  public measure(what: string, value: string): void {
    this.say(`  ${what}: ${value}\n`);
  }

  /** Compares two values. The drill continues if they differ. */
  public check(what: string, seen: unknown, expected: unknown): void {
    // The output of an interrupted command is incomplete.
    this.stage.signal.throwIfAborted();
    this.#note(what, difference(seen, expected));
  }

  /**
   * Waits until `look` returns the expected value. An error of `look` counts as another value.
   *
   * @throws Error after the timeout, which ends the drill
   */
  public async eventually(
    what: string,
    expected: unknown,
    look: () => unknown,
    withinSeconds = timeoutSeconds,
  ): Promise<void> {
    const start = performance.now();
    for (;;) {
      this.stage.signal.throwIfAborted();
      const seen = await Promise.resolve()
        .then(look)
        .catch((error: unknown) => String(error));
      const problem = difference(seen, expected);
      if (problem === undefined || secondsSince(start) > withinSeconds) {
        this.#note(what, problem);
        if (problem === undefined) return;
        throw new Error(`stopped at '${what}', which the next steps need`);
      }
      await sleep(pollMilliseconds, undefined, { signal: this.stage.signal });
    }
  }

  #note(what: string, problem: string | undefined): void {
    this.checkCount += 1;
    const file = process.env[checksVariable];
    if (file) appendFileSync(file, `${this.#step}: ${what}`.replaceAll("\n", " ") + "\n");
    this.say(`  ${what}: ${problem === undefined ? "ok" : `FAILED: ${problem}`}\n`);
    if (problem !== undefined) this.problems.push(`${this.#step}: ${what}: ${problem}`);
  }
}

/** Runs a drill. Errors are in the result; the stage stays as the drill left it. */
export async function runDrill<On extends Interruptible = Stage>(
  drill: Drill<On>,
  stage: On,
  say: (text: string) => void = () => undefined,
): Promise<DrillResult> {
  const context = new DrillContext<On>(stage, say);
  const start = performance.now();
  let isSkipped = false;
  const failure = await drill.run(context).then(
    () => {
      const steps = [drill.name, ...(drill.aliases ?? [])].flatMap(stepsLeftTo);
      const left = steps.filter((step) => !context.runSteps.has(step));
      if (left.length > 0) return `steps of runbooks that it did not run: ${left.join(", ")}`;
      return context.checkCount === 0 ? "it checked nothing" : undefined;
    },
    (error: unknown) => {
      isSkipped = error instanceof CannotRunError && context.problems.length === 0;
      return messageOf(error);
    },
  );
  return {
    seconds: secondsSince(start),
    checkCount: context.checkCount,
    problems: context.problems,
    isSkipped,
    ...(failure !== undefined && { failure }),
  };
}
