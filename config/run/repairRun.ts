import { isRecovery } from "./recoveryRun";
import { replacedNode } from "./replaceRun";
import { isRestore } from "./restoreRun";

/** Environment variable that `hybrid upgrade` sets for its Pulumi runs: `HeldVersions` as JSON. */
export const upgradeVariable = "HYBRID_UPGRADE";

/** Environment variable that it also sets if the run is for the whole stack. */
export const wholeUpgradeVariable = "HYBRID_UPGRADE_WHOLE";

/** Whether the run changes machine configs, and no object in Kubernetes. */
export const changesOnlyNodes = (): boolean =>
  replacedNode() !== undefined ||
  (Boolean(process.env[upgradeVariable]) && !process.env[wholeUpgradeVariable]);

/** Whether the program runs for a restore, a recovery or the replacement of a node. */
export const isRepair = (): boolean => isRestore() || isRecovery() || replacedNode() !== undefined;

/**
 * A finding of a check or of the policy pack stops a deployment, and never a repair or an upgrade.
 * Invalid settings, and the guards against deletion and replacement, are no findings.
 */
export const goesOnAfterFindings = (): boolean =>
  isRepair() || Boolean(process.env[upgradeVariable]);
