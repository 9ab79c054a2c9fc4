import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { isStopped, stoppedAnnotation } from "../model/stopped";
import type { BucketSettings } from "../../../config/sections/bucket";
import type { App } from "../model/apps";
import { type BackupServer, clientObjects } from "../../backups/components/server";
import { copyAccess } from "./copyAccess";
import { backedUpPaths, backupJob, restoreJob } from "./volumeBackup";

/** Backs up the volumes of an application every night, and prepares their restore. */
export function volumeBackups(
  name: string,
  app: App,
  settings: BucketSettings,
  server: BackupServer,
  opts: pulumi.CustomResourceOptions,
): void {
  if (backedUpPaths(app).length === 0) return;
  const dependsOn = clientObjects(name, { namespace: app.name, site: app.site }, server, opts);
  copyAccess(name, app, opts);
  for (const [job, spec] of [
    ["backup", backupJob(app, settings)],
    ["restore", restoreJob(app, settings)],
  ] as const) {
    const isMarked = job === "backup" && isStopped(app);
    const marks = isMarked && { annotations: { [stoppedAnnotation]: "true" } };
    const args = { metadata: { name: job, namespace: app.name, ...marks }, spec };
    new k8s.batch.v1.CronJob(`${name}-${job}`, args, { ...opts, dependsOn });
  }
}
