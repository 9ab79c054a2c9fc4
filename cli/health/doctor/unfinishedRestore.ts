import { readJournal } from "../../backups/loss/journal";
import { unfinishedRecovery } from "../../backups/loss/record";
import type { CheckContext, Finding } from "../checks/check";
import { deployedCluster } from "./deployedCluster";

/**
 * The only step while a restore has not ended: it still needs the disks and backups that look unused, and holds back
 * objects that look deleted. Undefined without such a restore.
 */
export async function restoreFirst(context: CheckContext): Promise<string | undefined> {
  const fix = `finish the restore first: hybrid restore --stack ${context.stack}`;
  if (readJournal(context) !== undefined) return fix;
  const cluster = await deployedCluster(context);
  return cluster && (await unfinishedRecovery(cluster)) ? fix : undefined;
}

/** Replaces the fix of each problem by the step of an unfinished restore, if there is one. */
export const withRestoreStep =
  (restore: string | undefined) =>
  (finding: Finding): Finding =>
    restore !== undefined && finding.outcome === "problem" ? { ...finding, fix: restore } : finding;
