import type { LoginSettings } from "./schema";

export interface Endpoints {
  readonly authorization: string;
  readonly token: string;
  readonly userinfo: string;
  readonly jwks: string;
  readonly logout?: string | undefined;
}

/** Stands for the client id in an issuer. */
export const clientPlaceholder = "{client}";

export const issuerOf = (
  { hostname = "", provider }: Pick<LoginSettings, "hostname" | "provider">,
  client: string,
): string =>
  provider?.issuer.replaceAll(clientPlaceholder, client) ??
  `https://${hostname}/application/o/${client}/`;

export const discoveryOf = (issuer: string): string =>
  `${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`;

const authentikIssuer = /^(.+\/application\/o)\/[^/]+\/$/;

/** The endpoints of Authentik and Keycloak follow from the issuer, so no client needs discovery to start. */
export function endpointsOf(issuer: string): Endpoints | undefined {
  const authentik = authentikIssuer.exec(issuer)?.[1];
  if (authentik !== undefined) {
    return {
      authorization: `${authentik}/authorize/`,
      token: `${authentik}/token/`,
      userinfo: `${authentik}/userinfo/`,
      jwks: `${issuer}jwks/`,
      logout: `${issuer}end-session/`,
    };
  }
  if (!/\/realms\/[^/]+$/.test(issuer)) return undefined;
  const keycloak = `${issuer}/protocol/openid-connect`;
  return {
    authorization: `${keycloak}/auth`,
    token: `${keycloak}/token`,
    userinfo: `${keycloak}/userinfo`,
    jwks: `${keycloak}/certs`,
    logout: `${keycloak}/logout`,
  };
}

export const isAuthentik = (issuer: string): boolean => authentikIssuer.test(issuer);
