import { PulumiCli } from "../../../config/pulumi/cli";
import { backUp, type BackupOutcome } from "./backUp";
import { BackupError } from "../../stack/bucket/backupError";
import { destinationsOf, listBackups, stackSettings } from "./destinations";
import { projectName } from "../../stack/project/pulumiFiles";
import type { StoredBackup } from "./remote";

/* The state backups of one stack, for the other commands. */

/** Backs up state and project to all destinations. @throws BackupError if one of them fails */
export async function backUpStateNow(
  directory: string,
  stack: string,
  log: (line: string) => void,
  signal?: AbortSignal,
): Promise<BackupOutcome> {
  const settings = await stackSettings(directory, stack, "backup");
  const context = {
    pulumi: new PulumiCli(),
    recipients: settings.recipients,
    destinationsOf: () => destinationsOf(directory, stack, settings, signal),
    directory,
    log,
  };
  return backUp(context, stack);
}

/** The verified backups at all destinations, oldest first. @throws BackupError if one of them fails */
export async function listStateBackups(
  directory: string,
  stack: string,
  signal?: AbortSignal,
): Promise<readonly StoredBackup[]> {
  const settings = await stackSettings(directory, stack, "list");
  const { backups, errors } = await listBackups(
    await destinationsOf(directory, stack, settings, signal),
  );
  if (errors.length > 0) throw new BackupError(errors.join("\n"));
  const project = projectName(directory);
  return backups.filter((one) => one.project === project && one.stack === stack && one.isVerified);
}
