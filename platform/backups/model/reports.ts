import { isObject, type Json, objectAt, textAt, tryParseJson, valueAt } from "../../../base/json";
import { backupNamespace } from "../../../config/model/backups/volumeServers";

/** The ConfigMap in which the jobs that back up claims record the last result for each. */
export const reportsConfigMap = "reports";

export const reportsPath = `/api/v1/namespaces/${backupNamespace}/configmaps/${reportsConfigMap}`;

export interface Report {
  /** The namespace. */
  readonly owner: string;
  readonly kind: "volumes" | "database";
  /** Of the claim, or of the cluster of CloudNativePG. */
  readonly name: string;
  /** ISO 8601. */
  readonly lastSuccess?: string;
  /** Why the last attempt failed. A tenant can influence this text. */
  readonly error?: string;
  /** The claim is deleted, or has opted out. Its backups remain. */
  readonly isGone: boolean;
}

export const reportsOf = (configMap: Json | undefined): readonly Report[] =>
  Object.values(objectAt(configMap, "data"))
    .map((text) => tryParseJson(textAt(text)))
    .filter(isObject)
    .map((report) => {
      const [lastSuccess, error] = [textAt(report, "lastSuccess"), textAt(report, "error")];
      return {
        owner: textAt(report, "namespace"),
        kind: textAt(report, "kind") === "database" ? "database" : "volumes",
        name: textAt(report, "name"),
        ...(lastSuccess !== "" && { lastSuccess }),
        ...(error !== "" && { error }),
        isGone: valueAt(report, "isGone") === true,
      };
    });
