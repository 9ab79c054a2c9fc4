import querystring from "node:querystring";
import type { EnabledSection } from "../../../plans/feature";
import type { PlannedObject } from "../../../../base/kubernetes/object";
import { valueAt } from "../../../../base/values";
import { namespace } from "../chart";
import { composed, composedSecret, condition, hostnameSchema, type Kind, name } from "./kind";

/** The client of Keycloak whose service account creates the others. */
export const adminClient = "hybrid-self-service";

/** The Secret with the settings of the provider. */
export const providerSecret = "keycloak";

const clientGroup = "openidclient.keycloak.m.crossplane.io";

export interface Keycloak {
  readonly issuer: string;
  readonly origin: string;
  /** Such as `/auth`, or empty. */
  readonly basePath: string;
  readonly realm: string;
}

/** Reads the issuer of a section `hybrid:login`. Undefined unless it is that of Keycloak. */
export function keycloakIn(login: unknown): Keycloak | undefined {
  const issuer = String(valueAt(login, "provider", "issuer")).trim();
  const [, origin, basePath = "", realm] =
    /^(https:\/\/[^/]+)(.*)\/realms\/([^/{}]+)$/.exec(issuer) ?? [];
  if (origin === undefined || realm === undefined) return undefined;
  return { issuer, origin, basePath, realm: querystring.unescape(realm) };
}

export const keycloakOf = (enabled: readonly EnabledSection[] | undefined): Keycloak | undefined =>
  keycloakIn(enabled?.find(({ key }) => key === "login")?.own);

const base64 = (text: string): string => `\`${Buffer.from(text).toString("base64")}\``;

const origin = "https://{{ $spec.hostname }}";

const client = (realm: string): PlannedObject => ({
  apiVersion: `${clientGroup}/v1alpha2`,
  kind: "Client",
  metadata: { name },
  spec: {
    providerConfigRef: { kind: "ClusterProviderConfig", name: "default" },
    forProvider: {
      realmId: realm,
      clientId: `{{ $namespace }}.${name}`,
      name: "{{ $spec.hostname }}",
      enabled: true,
      accessType: "PUBLIC",
      standardFlowEnabled: true,
      pkceCodeChallengeMethod: "S256",
      rootUrl: origin,
      validRedirectUris: [`${origin}/*`],
      validPostLogoutRedirectUris: [`${origin}/*`],
      webOrigins: [origin],
      // The tenant gets the tokens of all visitors. They have none of their roles, and each visitor agrees first.
      fullScopeAllowed: false,
      consentRequired: true,
    },
  },
});

/** A public client of Keycloak, with PKCE. */
export const loginClient = ({ issuer, realm }: Keycloak): Kind => ({
  kind: "LoginClient",
  most: 10,
  spec: {
    required: ["hostname"],
    properties: {
      hostname: hostnameSchema("Host name of the site. A login can return to each path."),
    },
  },
  template: [
    composed("client", client(realm), `{{ ${condition("client", "Ready")} }}`),
    composedSecret("login", {
      OIDC_ISSUER: base64(issuer),
      OIDC_CLIENT_ID: "print $namespace `.` $name | b64enc",
    }),
  ],
  composes: [{ apiGroups: [clientGroup], resources: ["clients"] }],
});

/** The provider has over 200 kinds. Each active one takes memory of the API servers. */
export const clientActivation: PlannedObject = {
  apiVersion: "apiextensions.crossplane.io/v1alpha1",
  kind: "ManagedResourceActivationPolicy",
  metadata: { name: "keycloak-clients" },
  spec: { activate: [`clients.${clientGroup}`] },
};

export const providerConfig: PlannedObject = {
  apiVersion: "keycloak.m.crossplane.io/v1beta1",
  kind: "ClusterProviderConfig",
  metadata: { name: "default" },
  spec: {
    credentials: {
      source: "Secret",
      // The Secret lacks this key, so the provider reads each of its keys.
      secretRef: { namespace, name: providerSecret, key: "credentials" },
    },
  },
};
