import { listScript, snapshotHosts } from "../../../components/apps/backupScripts";
import {
  type Json,
  type JsonObject,
  numberAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../config/json";
import type { Backup } from "../data/holder";
import { withOldSnapshots } from "../server/oldRepository";
import type { Application } from "../../stack/cluster/application";
import { runStep } from "../../stack/cluster/job";

export const bucketFix =
  "check the bucket's setting, hybrid:backupAccessKeyId and hybrid:backupSecretKey. 'hybrid doctor' reports a failing bucket and damaged backups. The lock of an interrupted run expires after 30 minutes";

async function ownSnapshots(app: Application): Promise<readonly JsonObject[]> {
  const [json = "[]"] = await runStep(app, {
    title: "listing the backups",
    fix: bucketFix,
    template: await app.cronJob("restore"),
    script: listScript,
    claims: [],
    results: /^\[[{\]]/,
    givesUp: true,
  });
  return objectsAt(JSON.parse(json) as Json);
}

/** The snapshots of an application, oldest first. */
export async function listSnapshots(app: Application): Promise<readonly Backup[]> {
  return (await withOldSnapshots(app, () => ownSnapshots(app)))
    .map((snapshot) => ({
      id: textAt(snapshot, "id"),
      originalId: textAt(snapshot, "original"),
      time: new Date(textAt(snapshot, "time")).toISOString(),
      sizeBytes: numberAt(snapshot, "summary", "total_bytes_processed"),
      isBeforeRestore: textAt(snapshot, "hostname") === snapshotHosts.beforeRestore,
      isIncomplete: [valueAt(snapshot, "tags")].flat().includes("repaired"),
      ...(snapshot["isOld"] === true && { isOld: true }),
    }))
    .toSorted((a, b) => a.time.localeCompare(b.time));
}
