/** Annotations that name the issuer of cert-manager. */
export const issuerKeys = ["cert-manager.io/cluster-issuer", "cert-manager.io/issuer"] as const;
