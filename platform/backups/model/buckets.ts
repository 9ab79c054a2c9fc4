import { createHash } from "node:crypto";

/* Names for the backups of the cluster's own buckets. Each application and each tenant has a CronJob and a repository. */

/** The CronJob and its Secret. The name of a CronJob has at most 52 characters. */
export const bucketJobName = (owner: string): string =>
  owner.length <= 45
    ? `backup-${owner}`
    : `backup-${owner.slice(0, 36)}-${createHash("sha256").update(owner).digest("hex").slice(0, 8)}`;

/** On that CronJob: the namespace of the owner. */
export const ownerLabel = "hybrid.cluster/backup-of";

/** `hybrid app purge` deletes it together with the repository of the application. */
export const bucketRepository = (owner: string): string => `${owner}.buckets`;

/** Starts the tags of a backup that name all buckets which its owner had at the time. */
export const presentTag = "present:";
