import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { type JsonObject, objectAt, tryParseJson } from "../json";

/* The marks of an unfinished `hybrid restore`, which the command line writes and the program reads. */

/** Environment variable that `hybrid restore` sets for its own deployments. */
export const restoreVariable = "HYBRID_RESTORE";

export const isRestore = (): boolean => process.env[restoreVariable] === "true";

/** The file with the confirmed plan, in the project. */
export const journalName = (stack: string): string => `restore.${path.basename(stack)}.json`;

/** For the program: `images` of the plan that it deploys. Empty outside a restore. */
export function restoredImages(stack: string): JsonObject {
  const file = journalName(stack);
  return isRestore() && existsSync(file)
    ? objectAt(tryParseJson(readFileSync(file, "utf8")), "recovery", "images")
    : {};
}

export const recordName = "hybrid-restore";
export const recordNamespace = "kube-system";
export const recordPath = `/api/v1/namespaces/${recordNamespace}/configmaps/${recordName}`;

/** The key that the record has once the restore has ended. */
export const endStep = "end";

export const unfinishedRestore = (stack: string): string =>
  `${stack}: its restore has not ended. Nothing was changed. Fix: hybrid restore --stack ${stack}; after a further loss, add --plan-again`;
