import { waiverText } from "../../../config/run/skippedSteps";
import type { ExportedState } from "../../../base/pulumi/state";
import { isMachineResource } from "../../../base/pulumi/resourceTypes";
import { printedChange } from "../../../config/problems/printedFix";
import { ageRows, type StoredData, storedData, unreadableBuckets } from "../../backups/data/stored";
import { table } from "../../base/terminal/table";
import { bootstrapOf } from "../../stack/state/resources";
import { hasMachineSecrets } from "../recovery/machineSecrets";
import type { UpContext } from "./context";
import { hasGateway } from "./verification";

/* A new cluster starts empty. In the folder of an earlier one, its empty backups would become the newest. */

/** What the buckets have from before the cluster of the state. Nothing is read for a complete cluster. */
export async function earlierData(
  context: UpContext,
  state: ExportedState,
): Promise<readonly StoredData[]> {
  const bootstrap = bootstrapOf(state.deployment.resources);
  // `hybrid recover` adds the bootstrap of a running cluster without a time.
  if (hasGateway(state) || (bootstrap && bootstrap.created === undefined)) return [];
  return storedData(context, bootstrap && Date.parse(bootstrap.created ?? ""));
}

function restoreAdvice(stack: string, state: ExportedState): string {
  const restore = `hybrid restore --stack ${stack}`;
  if (state.deployment.resources.some(isMachineResource))
    return `if the unfinished cluster has no data of its own: hybrid destroy --stack ${stack} && ${restore}`;
  return hasMachineSecrets(state)
    ? restore
    : "run 'hybrid restore' in an empty folder, with the sheet of that cluster";
}

/**
 * @param otherWays further lines of the error
 * @throws Error that offers a restore and a new prefix, if there is a backup
 */
export function refuseEarlierBackups(
  { stack, now, isPlain }: UpContext,
  state: ExportedState,
  earlier: readonly StoredData[],
  otherWays: readonly string[] = [],
): void {
  const found = earlier.filter(({ newest }) => newest !== undefined);
  if (found.length === 0) return;
  const stamp = now.toISOString().replaceAll(/\D/g, "").slice(0, 12);
  const changes = found.map(({ setting, prefix }) => {
    const value = `${prefix.replace(/-\d{12}$/, "").slice(0, 50)}-${stamp}`;
    return `  ${printedChange({ path: `${setting}.prefix`, value }, stack)}`;
  });
  throw new Error(
    [
      `${stack}: expected no backups of data for a new cluster, got those of an earlier or another one:`,
      table(ageRows(found)),
      "The new cluster would start empty, and write its backups among them. Nothing was deployed.",
      `Fix: to get this data back, ${restoreAdvice(stack, state)}`,
      `To start empty instead, set a new prefix, and run '${isPlain ? "pulumi" : "hybrid"} up' again:`,
      ...new Set(changes),
      "These backups then stay under the former prefix: docs/runbooks/leave.md#start-empty",
      ...otherWays,
    ].join("\n"),
  );
}

/** @throws Error if a bucket is unreadable, because it may have such backups */
export function refuseUnreadableBuckets(
  { stack, isPlain }: UpContext,
  earlier: readonly StoredData[],
): void {
  const causes = unreadableBuckets(earlier);
  if (causes.length === 0) return;
  const again = isPlain ? waiverText(["bucket"]) : `hybrid up --stack ${stack} --skip-check bucket`;
  throw new Error(
    [
      ...causes,
      "So it is unknown whether an earlier cluster has backups there. Nothing was deployed.",
      `If there are none, deploy without this check: ${again}`,
    ].join("\n"),
  );
}
