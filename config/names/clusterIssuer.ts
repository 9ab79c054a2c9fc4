import type { CoreSettings } from "../sections/settings";

type Certificates = CoreSettings["certificates"];

/** An environment of Let's Encrypt, or the authority in `certificates.acme`. */
export type Authority = Certificates["environment"] | "private";

/** The authority that issues the certificates of a stack. */
export const authorityOf = ({
  environment,
  acme,
}: Pick<Certificates, "environment" | "acme">): Authority =>
  acme === undefined ? environment : "private";

/** Name of an authority's ClusterIssuer. */
export const clusterIssuerName = (authority: Authority): string =>
  authority === "private" ? "private-acme" : `letsencrypt-${authority}`;
