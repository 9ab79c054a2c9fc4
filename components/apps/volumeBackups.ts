import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { isStopped, stoppedAnnotation } from "../../config/model/apps/stopped";
import type { BucketSettings } from "../../config/sections/bucket";
import type { App } from "../../config/model/apps/apps";
import type { BackupSecretKey } from "../../config/base/secrets/coreSecrets";
import { repositoryKeyOf } from "../backup/key";
import {
  type BackupServer,
  backupServerOf,
  clientObjects,
  createBackupServer,
  type ServerSettings,
} from "../backup/server";
import { copyAccess } from "./copyAccess";
import { backedUpPaths, backupJob, restoreJob } from "./volumeBackup";

export type BackupSecrets = Readonly<Record<BackupSecretKey | "password", pulumi.Output<string>>>;

const serversByPassword = new WeakMap<pulumi.Output<string>, BackupServer>();

/** Creates the backup server, unless the cluster has it. In an `index.ts` of 0.2.0, the first application does. */
export function prepareVolumeBackups(
  settings: ServerSettings,
  secrets: BackupSecrets | undefined,
  opts: pulumi.ComponentResourceOptions,
): void {
  const { appBackups: bucket } = settings;
  if (bucket === undefined || secrets === undefined) return;
  const { password: oldPassword, ...bucketKeys } = secrets;
  const args = { settings, bucket, bucketKeys, key: repositoryKeyOf(oldPassword), oldPassword };
  serversByPassword.set(oldPassword, backupServerOf(settings) ?? createBackupServer(args, opts));
}

/** Backs up the volumes of an application every night, and prepares their restore. */
export function volumeBackups(
  name: string,
  app: App,
  settings: BucketSettings,
  secrets: BackupSecrets,
  opts: pulumi.CustomResourceOptions,
  _routes?: unknown,
): void {
  if (backedUpPaths(app).length === 0) return;
  const server = serversByPassword.get(secrets.password);
  if (server === undefined) {
    throw new pulumi.RunError(
      `volumeBackups("${name}"): expected a backup server, got none. Fix: first create an App with the same 'backupSecrets'`,
    );
  }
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
