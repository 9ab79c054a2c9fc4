import { FixableError } from "../../../base/fixableError";

/** The exit codes of every command of `hybrid`. */
export const exitCodes = {
  success: 0,
  failure: 1,
  invalidInput: 2,
  incomplete: 3,
  interrupted: 130,
} as const;

export const exitCodeMeanings: Readonly<Record<keyof typeof exitCodes, string>> = {
  success: "success",
  failure: "the command failed, or a check, a policy or the plan guard found a problem",
  invalidInput: "invalid arguments, stack file or plan",
  incomplete:
    "no error, but a check could not run, something is still pending, or a restored state differs from the program",
  interrupted: "interrupted by Ctrl-C; after another signal, 128 plus its number",
};

/** An argument or an option that the command cannot use. */
export class UsageError extends FixableError {
  public readonly isInvalidInput = true;
}

/** Errors of invalid input have a mark, because the modules of their classes are too slow to load for every command. */
export const exitCodeOf = (error: unknown): number =>
  error instanceof Error && "isInvalidInput" in error ? exitCodes.invalidInput : exitCodes.failure;

/** @param options by name, the values of options that exclude each other */
export function refuseSeveral(
  options: Readonly<Record<string, string | boolean | undefined>>,
): void {
  const given = Object.keys(options).filter((name) => (options[name] ?? false) !== false);
  if (given.length > 1)
    throw new UsageError(`--${given.join(", --")}: exclude each other`, "give one of them");
}
