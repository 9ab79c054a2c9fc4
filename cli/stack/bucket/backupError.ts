import { FixableError } from "../../../config/base/fixableError";

/** A backup or restore failed. The message contains the reason and the fix. */
export class BackupError extends FixableError {}

/** The options or `backup.yaml` are invalid. */
export class BackupSettingsError extends BackupError {
  public readonly isInvalidInput = true;
}
