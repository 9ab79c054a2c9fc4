import { FixableError, problemOfError } from "../../../base/fixableError";

/** A backup or restore failed. The message contains the reason and the fix. */
export class BackupError extends FixableError {
  /** What is wrong, for a caller to whom the advice of a restore does not apply. */
  public readonly summary: string;

  /** @param options `summary` is needed if `problem` also has advice, or an assurance such as "Nothing was changed" */
  public constructor(problem: string, fix?: string, options: { readonly summary?: string } = {}) {
    super(problem, fix);
    this.summary = options.summary ?? problem;
  }

  /** For a fix that does not follow the problem in the usual form. @param advice begins with its separator */
  public static withAdvice(summary: string, advice: string): BackupError {
    return new BackupError(summary + advice, undefined, { summary });
  }

  /** For a backup that is rejected before the first write. */
  public static beforeAnyChange(summary: string, fix: string): BackupError {
    return new BackupError(`${summary}. Nothing was changed`, fix, { summary });
  }
}

export const summaryOf = (error: unknown): string =>
  error instanceof BackupError ? error.summary : problemOfError(error);

/** The options or `backup.yaml` are invalid. */
export class BackupSettingsError extends BackupError {
  public readonly isInvalidInput = true;
}
