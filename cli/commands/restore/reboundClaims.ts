import { objectAt } from "../../../base/json";
import type { PersistentVolume } from "../../../base/kubernetes/kinds/builtIn";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { claimOfVolume } from "../../backups/loss/loss";
import { qualifiedName } from "../../stack/cluster/objects";
import { outputsOf } from "../../stack/state/resources";
import { engineFailure, runEngine } from "../../stack/state/runEngine";
import { refreshArguments } from "../../stack/state/stateEdits";
import type { RestoreRun } from "./context";

/**
 * The program does not wait for the volume of a claim, so the next restore would derive its name from the claim's UID.
 * A volume that has survived is named after an earlier claim. So the state must have that name.
 *
 * @param volumes the PersistentVolumes that the restore has declared again
 * @throws Error if the engine fails
 */
export async function recordReboundClaims(
  run: RestoreRun,
  volumes: readonly PersistentVolume[],
): Promise<void> {
  if (volumes.length === 0) return;
  const rebound = volumes.map(claimOfVolume);
  const targets = (await run.pulumi.state()).deployment.resources
    .filter(({ type }) => type === resourceType.claim)
    .filter((claim) => rebound.includes(qualifiedName(objectAt(outputsOf(claim)))))
    .map(({ urn }) => urn);
  if (targets.length === 0) return;
  const result = await run.progress.phase("recording the volumes in the state", () =>
    runEngine(run, refreshArguments(targets)),
  );
  if (result.code !== 0) throw new Error(engineFailure("refresh", result, run));
}
