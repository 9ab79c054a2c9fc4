/** Namespace label with the name of a tenant. */
export const tenantLabel = "hybrid.cluster/tenant";

/** An admission policy gives it to every pod of a tenant, and refuses all others. */
export const tenantPriorityClass = "hybrid-tenant";
