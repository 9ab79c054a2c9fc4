import type { ChildProcess } from "node:child_process";
import path from "node:path";
import { run, type RunOptions, type RunResult } from "../../../base/processes";
import { root } from "../../../base/root";
import { shellWord } from "../../../base/shell";
import type { Finished } from "../../../lab/lab";

/* The one way in which a drill starts `hybrid`. */

/** The command of this checkout, or of the sources of a release. */
export const hybridOf = (sources = root): string => path.join(sources, "hybrid");

export type Reaction = (command: ChildProcess) => unknown;

export interface Conversation extends Omit<RunOptions, "stdio"> {
  /** Added to the environment. */
  readonly variables?: NodeJS.ProcessEnv | undefined;
  /** Runs the command in a pseudo-terminal. */
  readonly isTerminal?: boolean;
  /** The width of that terminal. Default: none. */
  readonly columns?: number;
  /** What the owner does, once, when the output contains a text. Without it and `input`, the input is empty. */
  readonly at?: Readonly<Record<string, Reaction>> | undefined;
}

export const types =
  (keys: string): Reaction =>
  (command) =>
    command.stdin?.write(keys);

/** Runs a program as an owner does, whatever its exit code. */
export function converse(
  words: readonly string[],
  { env = process.env, variables, isTerminal, columns, at, ...options }: Conversation = {},
): Promise<RunResult> {
  const waiting = new Map(Object.entries(at ?? {}));
  let [command, printed]: [ChildProcess | undefined, string] = [undefined, ""];
  const size = columns === undefined ? "" : `stty cols ${columns} rows 60; `;
  const inTerminal = [
    "script",
    "-qec",
    `${size}exec ${words.map(shellWord).join(" ")}`,
    "/dev/null",
  ];
  const [file = "", ...args] = isTerminal ? inTerminal : words;
  return run(file, args, {
    ...options,
    env: { ...env, ...(isTerminal && { SHELL: "/bin/sh" }), ...variables },
    ...(at && { stdio: "pipe" }),
    onStart: (child) => {
      command = child;
      options.onStart?.(child);
    },
    onOutput: (text) => {
      printed += text;
      options.onOutput?.(text);
      for (const [awaited, react] of waiting) {
        if (command && printed.includes(awaited) && waiting.delete(awaited)) react(command);
      }
    },
  });
}

export const hybrid = (args: readonly string[], conversation?: Conversation): Promise<RunResult> =>
  converse([hybridOf(), ...args], conversation);

/** Runs lines of a shell that has `hybrid` on its PATH, until one fails. */
export const shell = (lines: string, conversation?: Conversation): Promise<RunResult> =>
  converse(
    ["sh", "-euc", `PATH=$PATH:$0\n${lines}`, path.join(root, "node_modules", ".bin")],
    conversation,
  );

interface Checks {
  readonly check: (what: string, seen: unknown, expected: unknown) => void;
}

/** Stands for each exit code but 0. */
export const fails = "not 0";

/** Checks the exit code of a command, and texts in its output. */
export function checkEnd(
  context: Checks,
  end: Finished,
  code: number | typeof fails,
  ...texts: readonly string[]
): void {
  const hasCode = code === fails ? end.code !== 0 : end.code === code;
  const isExpected = hasCode && texts.every((text) => end.output.includes(text));
  const seen = { code: end.code, output: end.output };
  context.check(`exit code ${code}, "${texts.join('", "')}"`, isExpected || seen, true);
}

/** The same for a result on which the later steps build. @throws Error for another exit code */
export function requireEnd(
  context: Checks,
  end: Finished,
  code: number,
  ...texts: readonly string[]
): void {
  if (end.code !== code)
    throw new Error(`expected the exit code ${code}, got ${end.code}:\n${end.output}`);
  checkEnd(context, end, code, ...texts);
}
