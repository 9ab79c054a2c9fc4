/** Namespace label with the name of a tenant. */
export const tenantLabel = "hybrid.cluster/tenant";
