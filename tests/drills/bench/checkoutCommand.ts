import path from "node:path";
import { LabError } from "../../../lab/lab";
import { timed, type Timed } from "./processorTime";

interface Expectation {
  readonly cwd: string;
  readonly env?: NodeJS.ProcessEnv;
  /** Default: 0. */
  readonly code?: number;
  /** Shows that the program has done its work. */
  readonly prints?: RegExp;
}

/** Times a program. @throws LabError for another exit code or output */
export async function timedAsExpected(
  words: readonly string[],
  { code = 0, prints = /(?:)/, ...options }: Expectation,
): Promise<Timed> {
  const result = await timed(words, options);
  if (result.code === code && prints.test(result.output)) return result;
  const expected = `expected exit code ${code} and /${prints.source}/, got ${result.code}`;
  throw new LabError(
    `${result.output.slice(-4_000)}${words.join(" ")}: ${expected}. Fix: see above`,
  );
}

/** The words that start `hybrid` of a checkout. */
export const hybridIn = (checkout: string, ...args: readonly string[]): readonly string[] => [
  process.execPath,
  path.join(checkout, "start.js"),
  "cli/main.ts",
  ...args,
];
