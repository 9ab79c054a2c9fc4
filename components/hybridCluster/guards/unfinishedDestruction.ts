// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import { type JsonObject, textAt, valueAt } from "../../../base/json";
import { isRepair } from "../../../config/run/repairRun";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { unfinishedDestruction } from "../../../config/deployed/state/destruction";
import { engineArguments, scopeOf } from "../deletions/engineScope";

/**
 * A deployment would also replace the stack output that lists the volumes of the cluster.
 *
 * @param resources type and outputs of each resource of the state, by URN
 */
export function rejectDuringDestruction(resources: JsonObject, stack: string): void {
  const isBegun = Object.values(resources).some(
    (resource) =>
      textAt(resource, "type") === resourceType.stack &&
      valueAt(resource, "outputs", "destroying") !== undefined,
  );
  if (!isBegun || pulumi.runtime.isDryRun() || isRepair()) return;
  if (scopeOf(engineArguments(), process.env, []).isUpdate)
    throw new pulumi.RunError(unfinishedDestruction(stack).message);
}
