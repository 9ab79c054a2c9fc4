import { isRecovery } from "./recoveryRun";
import { replacedNode } from "./replaceRun";
import { isRestore } from "./restoreRun";

/** Environment variable that `hybrid upgrade` sets for its Pulumi runs: `HeldVersions` as JSON. */
export const upgradeVariable = "HYBRID_UPGRADE";

/** Whether the program runs for a restore, a recovery or the replacement of a node. */
export const isRepair = (): boolean => isRestore() || isRecovery() || replacedNode() !== undefined;

/**
 * A finding of a check or of the policy pack stops a deployment, and never a repair or an upgrade.
 * Invalid settings, and the guards against deletion and replacement, are no findings.
 */
export const goesOnAfterFindings = (): boolean =>
  isRepair() || Boolean(process.env[upgradeVariable]);
