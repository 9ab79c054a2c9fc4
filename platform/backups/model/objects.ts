/* Names for the backup of the Kubernetes objects that neither the program nor Git creates again. */

/** Its CronJob and its ServiceAccount, beside the backup servers. */
export const objectsJob = "objects";

/** The ClusterRole with the kinds that are saved of a tenant. The namespace of each tenant binds it. */
export const tenantObjectsRole = "hybrid-tenant-objects";

/** Follows the time in the name of a backup. Its lines alternate: a path of the API, and the list at that path. */
export const objectsSuffix = ".objects.gz.age";

/** The lists that tell which disk belongs to which claim. */
export const storagePaths = {
  namespaces: "/api/v1/namespaces",
  claims: "/api/v1/persistentvolumeclaims",
  databases: "/apis/postgresql.cnpg.io/v1/clusters",
} as const;
