import type { CoreSettings } from "./schema";

/** Name of an environment's ClusterIssuer. */
export const clusterIssuerName = (
  environment: CoreSettings["certificates"]["environment"],
): string => `letsencrypt-${environment}`;
