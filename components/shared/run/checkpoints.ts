import * as pulumi from "@pulumi/pulumi";
import {
  skipCheckpointsVariable,
  skipsCheckpoints,
  unsetSkipCheckpoints,
} from "../../../base/pulumi/checkpoints";
import { hasEngine } from "../../../base/pulumi/run";
import { RunError } from "../../../base/pulumi/runError";

/**
 * Only a preview may skip checkpoints. The programs that it starts do not inherit that.
 *
 * @throws RunError in an update without checkpoints
 */
export function requireCheckpoints(): void {
  if (!hasEngine() || !skipsCheckpoints(process.env)) return;
  if (pulumi.runtime.isDryRun()) {
    unsetSkipCheckpoints();
    return;
  }
  throw new RunError(
    `${skipCheckpointsVariable}: must be set only for 'pulumi preview', got "${process.env[skipCheckpointsVariable]}" in an update. ` +
      `If the update were killed, the state would lack all that it has created. Fix: unset ${skipCheckpointsVariable}`,
  );
}
