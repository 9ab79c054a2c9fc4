import type { BucketSettings } from "../bucketSchema";
import type { Site } from "../schema";

/** Has the key of the bucket, the servers, and all jobs that delete backups of volumes. */
export const backupNamespace = "hybrid-backup";

/** Deployment and Service of the backup server of a site. */
export const serverName = (site: Site): string => `server-${site}`;
export const serverPort = 8_000;

/** The CronJob that verifies and expires backups. Commands use it as the template of their jobs. */
export const maintenanceName = "maintenance";

/** A repository as its client reaches it. */
export const repositoryUrl = (name: string, site: Site): string =>
  `rest:http://${serverName(site)}.${backupNamespace}.svc.cluster.local:${serverPort}/${name}/`;

/**
 * Has the repositories, below the prefix. The repositories of 0.2.0 and 0.3.0 are beside it, and no application can
 * have its name.
 */
export const repositoriesFolder = "_repositories";

/** Has a file for each repository, with the part of its data that was verified last. */
export const verifiedFolder = "_verified";

/** The path of a repository in the bucket. */
export const repositoryPath = ({ prefix }: Pick<BucketSettings, "prefix">, name: string): string =>
  `${prefix}/${repositoriesFolder}/${name}`;
