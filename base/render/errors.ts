import { FixableError } from "../fixableError";
import { withoutUrlCredentials } from "./credentials";

const longestProblem = 1_000;

/** A chart or a directory cannot be rendered without a cluster, a login or a plugin, or its renderer refuses it. */
export class RenderError extends FixableError {
  public constructor(problem: string, fix?: string) {
    super(withoutUrlCredentials(problem).slice(0, longestProblem), fix);
  }
}

/** A download has failed, or a limit is exceeded. A preview that went on would owe its verdict to that accident. */
export class RenderFailure extends RenderError {}

/** Whether the error is a `RenderError`, but no accident. */
export const isRefusal = (error: unknown): error is RenderError =>
  error instanceof RenderError && !(error instanceof RenderFailure);
