import * as pulumi from "@pulumi/pulumi";
import {
  type BackupServer,
  createBackupServer,
  type ServerSettings,
} from "../../platform/backups/components/server";

/** Creates the backup server, if the settings have a bucket for volumes. @param key that of the repositories */
export function backupServerFor(
  settings: ServerSettings,
  opts: pulumi.ComponentResourceOptions,
  { key = "password", accessKeyId = "id", secretKey = "key of the bucket" } = {},
): BackupServer | undefined {
  const { appBackups: bucket } = settings;
  const bucketKeys = {
    backupAccessKeyId: pulumi.secret(accessKeyId),
    backupSecretKey: pulumi.secret(secretKey),
  };
  const passwords = { key: pulumi.secret(key), oldPassword: pulumi.secret(key) };
  return bucket && createBackupServer({ settings, bucket, bucketKeys, ...passwords }, opts);
}
