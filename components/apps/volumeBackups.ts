import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { isStopped, stoppedAnnotation } from "../../config/apps/stopped";
import type { BucketSettings } from "../../config/bucketSchema";
import { ciliumPolicy } from "../../config/kubernetes/ciliumPolicy";
import type { App } from "../../config/planning/apps";
import type { BackupSecretKey } from "../../config/secrets";
import { bucketSecretKeys } from "../platform/bucketUpload";
import { operatorObject } from "../platform/operatorObject";
import type { Route } from "./declarations";
import { backedUpPaths, backupJob, backupPolicy, backupSecret, restoreJob } from "./volumeBackup";

export type BackupSecrets = Readonly<Record<BackupSecretKey | "password", pulumi.Output<string>>>;

/** Backs up the volumes of an application every night, and prepares their restore. */
export function volumeBackups(
  name: string,
  app: App,
  settings: BucketSettings,
  secrets: BackupSecrets,
  opts: pulumi.CustomResourceOptions,
  routes: Promise<readonly Route[]> = Promise.resolve([]),
): void {
  if (backedUpPaths(app).length === 0) return;
  const metadata = (objectName: string) => ({ name: objectName, namespace: app.name });
  const secret = new k8s.core.v1.Secret(
    `${name}-backup`,
    {
      metadata: metadata(backupSecret.name),
      stringData: {
        [backupSecret.password]: secrets.password,
        [bucketSecretKeys.accessKeyId]: secrets.backupAccessKeyId,
        [bucketSecretKeys.secretKey]: secrets.backupSecretKey,
      },
    },
    opts,
  );
  void routes.then((all) =>
    operatorObject(
      `${name}-backup-policy`,
      ciliumPolicy({
        ...metadata("backup"),
        spec: backupPolicy(settings, all, app),
      }),
      opts,
    ),
  );
  for (const [job, spec] of [
    ["backup", backupJob(app, settings)],
    ["restore", restoreJob(app, settings)],
  ] as const) {
    const isMarked = job === "backup" && isStopped(app);
    const marks = isMarked && { annotations: { [stoppedAnnotation]: "true" } };
    const args = { metadata: { ...metadata(job), ...marks }, spec };
    new k8s.batch.v1.CronJob(`${name}-${job}`, args, { ...opts, dependsOn: [secret] });
  }
}
