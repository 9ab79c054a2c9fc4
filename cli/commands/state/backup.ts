import { backUpStack, backUpStateNow, nothingBackedUp } from "../../backups/state/backUp";
import { loadBackupSettings } from "../../backups/state/settings";
import { stacksWithBucket } from "../../backups/state/stackBucket";
import { exitCodes } from "../../base/command/exitCodes";
import { UnavailableError } from "../../base/unavailableError";
import { BackupError } from "../../stack/bucket/backupError";
import type { Invocation } from "../../stack/command";
import { refuseLab } from "../../stack/refuseLab";

export async function run(
  invocation: Invocation<{ readonly remote: string | undefined; readonly supersede: boolean }>,
): Promise<number> {
  const { directory, stack, options, pulumi, terminal, open } = invocation;
  refuseLab(stack);
  const hasBucket = stacksWithBucket(directory).some((name) => [name, ""].includes(stack));
  const settings = await loadBackupSettings(
    directory,
    { remote: options.remote, hasBucket },
    "backup",
  );
  const request = {
    settings,
    log: terminal.print,
    isElsewhere: Boolean(options.remote),
    supersedes: options.supersede,
  };
  if (stack !== "") {
    await backUpStateNow(invocation, request);
    return exitCodes.success;
  }
  const stacks = await pulumi.stacks();
  if (stacks.length === 0)
    throw new BackupError(
      "the backend has no stack of this project",
      "check 'pulumi whoami --verbose'",
    );
  const errors: string[] = [];
  let hasBackup = false;
  for (const found of stacks) {
    const outcome = await backUpStack(open({ stack: found.name }), found, request).catch(
      (error: unknown) => {
        // The other stacks still get their backup.
        if (!(error instanceof BackupError || error instanceof UnavailableError)) throw error;
        errors.push(
          error instanceof BackupError ? error.message : `${found.name}: ${error.message}`,
        );
      },
    );
    hasBackup ||= outcome !== undefined;
  }
  if (errors.length > 0 || !hasBackup) throw new BackupError(errors.join("\n") || nothingBackedUp);
  return exitCodes.success;
}
