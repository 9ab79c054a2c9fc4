import { messageOf } from "./messageOf";

/** An error that keeps its problem and its fix apart, so that no caller has to parse its message. */
export class FixableError extends Error {
  /**
   * @param problem what is wrong, without a final period
   * @param fix what to change, or the exact command. Without it, the message is the problem alone
   */
  public constructor(
    public readonly problem: string,
    public readonly fix?: string,
    options?: ErrorOptions,
  ) {
    super(fix === undefined ? problem : `${problem}. Fix: ${fix}`, options);
  }
}

/** What a caught error reports, without its fix. */
export const problemOfError = (error: unknown): string =>
  error instanceof FixableError ? error.problem : messageOf(error);

/** The fix of a caught error, if it has one. */
export const fixOfError = (error: unknown): string | undefined =>
  error instanceof FixableError ? error.fix : undefined;

/** Adds a text to the end of an error's message. The error keeps its class, and its parts still form its message. */
export function appendToError(error: Error, text: string): void {
  error.message += text;
  if (!(error instanceof FixableError)) return;
  const { problem, fix } = error;
  Object.assign(error, fix === undefined ? { problem: problem + text } : { fix: fix + text });
}
