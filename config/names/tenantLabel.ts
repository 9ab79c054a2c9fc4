/** Namespace label with the name of a tenant. */
export const tenantLabel = "hybrid.cluster/tenant";

/** An admission policy gives it to every pod of a tenant, and refuses all others to the tenant. */
export const tenantPriorityClass = "hybrid-tenant";

/** The priority class of the pods that back up a tenant. The quota of the tenant does not count them. */
export const tenantBackupClass = "hybrid-tenant-backup";
