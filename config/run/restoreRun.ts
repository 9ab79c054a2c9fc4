import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { type JsonObject, objectAt, tryParseJson } from "../../base/json";

/* The marks of an unfinished `hybrid restore`, which the command line writes and the program reads. */

/** Environment variable that `hybrid restore` sets for its own deployments. */
export const restoreVariable = "HYBRID_RESTORE";

export const isRestore = (): boolean => process.env[restoreVariable] === "true";

/** Environment variable in which it lists the surviving nodes that have not joined the new cluster, with commas. */
export const unjoinedVariable = "HYBRID_RESTORE_UNJOINED";

/** No resource may wait for these nodes. The restore leaves their machine configs out. */
export const unjoinedNodes = (): readonly string[] =>
  isRestore() ? (process.env[unjoinedVariable] ?? "").split(",").filter(Boolean) : [];

/** The file with the confirmed plan, in the project. */
export const journalName = (stack: string): string => `restore.${path.basename(stack)}.json`;

/** Empty outside a restore. */
function journalOf(stack: string): JsonObject {
  const file = journalName(stack);
  return isRestore() && existsSync(file) ? objectAt(tryParseJson(readFileSync(file, "utf8"))) : {};
}

/** For the program: `images` of the plan that it deploys. */
export const restoredImages = (stack: string): JsonObject =>
  objectAt(journalOf(stack), "recovery", "images");

/** For the program: whether a restore creates the cluster again. */
export const restoresNewCluster = (stack: string): boolean =>
  journalOf(stack)["isNewCluster"] === true;

/** For the program: whether admission enforced in the reserved namespaces of the cluster that a restore brings back. */
export const restoresEnforcement = (stack: string): boolean =>
  journalOf(stack)["enforcesInReserved"] === true;

export const recordName = "hybrid-restore";
export const recordNamespace = "kube-system";
export const recordPath = `/api/v1/namespaces/${recordNamespace}/configmaps/${recordName}`;

/** The key that the record has once the restore has ended. */
export const endStep = "end";

export const unfinishedRestore = (stack: string): string =>
  `${stack}: its restore has not ended. Nothing was changed. Fix: hybrid restore --stack ${stack}; after a further loss, add --plan-again`;
