import { z } from "zod";
import { bucketKeys, retentionDays, verifyRuns } from "./bucket";
import { ageRecipient, cronSchedule, dnsLabel } from "./values/formats";
import { uploadLimit } from "./values/uploadLimit";

/** The folders below the prefix of `hybrid:backup`, with the default schedule of each, in UTC. */
export const backupSchedules = {
  etcd: "23 */6 * * *",
  objects: "37 * * * *",
  postgres: "41 2 * * *",
  vault: "47 2 * * *",
  volumes: "13 3 * * *",
  dns: "17 3 * * *",
  /** Unused: `hybrid up` writes it. */
  state: "0 0 * * *",
} as const;

export type BackupFolder = keyof typeof backupSchedules;

/** The folders that a setting of their own can move to another bucket, with the default prefix of that setting. */
export const ownBuckets = {
  etcd: { setting: "cluster.etcd.snapshots", prefix: "etcd" },
  vault: { setting: "vault.snapshots", prefix: "vault" },
  dns: { setting: "dns.backup", prefix: "galera" },
  postgres: { setting: "postgres.backup", prefix: "postgres" },
  volumes: { setting: "appBackups", prefix: "apps" },
} as const;

/** The settings that name a bucket. */
export const bucketPaths = [
  "backup",
  "cluster.etcd.snapshots",
  "vault.snapshots",
  "dns.backup",
  "postgres.backup",
  "appBackups",
] as const;

/** The section `hybrid:backup`. `model/backups/destination.ts` derives the settings of each kind of backup from it. */
export const backupSchema = z.strictObject({
  ...bucketKeys,
  prefix: dnsLabel
    .optional()
    .describe("Folder of this cluster in the bucket. Default: the name of the cluster."),
  cron: cronSchedule
    .optional()
    .describe(
      "Schedule as a cron line of five fields, in UTC. etcd keeps its six hours, and the objects their hour. Default: every night, spread between 00:14 and 03:17.",
    ),
  retentionDays,
  verifyRuns,
  uploadLimit,
  recipients: z
    .array(ageRecipient)
    .max(8)
    .optional()
    .describe(
      "age public keys that can also decrypt the backups of etcd and the DNS database. Default: only a key in the state.",
    ),
});

export type BackupSettings = z.infer<typeof backupSchema>;

/** The path at which the owner wrote a bucket, for messages: `backup`, or its own path. */
export const settingOf = (bucket: object | undefined, ownPath: string): string =>
  bucket === undefined || "isFilled" in bucket ? "backup" : ownPath;
