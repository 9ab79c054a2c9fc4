import { createHash } from "node:crypto";
import { images } from "../../../catalog/images";
import type { AppProxy } from "../../../config/model/plans/plan";
import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import type { Client } from "./clients";

export const proxyPort = 4180;
/** The key of a proxy's Secret that encrypts its cookies. */
export const cookieKey = "cookie-secret";
const directory = "/etc/oauth2-proxy";

/** The headers that the application gets, with their claims. */
const identityHeaders = {
  "X-Forwarded-User": "preferred_username",
  "X-Forwarded-Preferred-Username": "preferred_username",
  "X-Forwarded-Email": "email",
  "X-Forwarded-Groups": "groups",
  "Remote-User": "preferred_username",
  "Remote-Email": "email",
  "Remote-Groups": "groups",
};

/** Other headers that applications take for an identity. */
const removedHeaders = [
  "Remote-Name",
  "X-Forwarded-Access-Token",
  ...["User", "Email", "Groups", "Preferred-Username", "Access-Token"].map(
    (name) => `X-Auth-Request-${name}`,
  ),
  ...["Username", "Email", "Groups", "Name", "Uid", "Jwt"].map((name) => `X-Authentik-${name}`),
  ...["User", "Email", "Groups", "Group", "Name"].map((name) => `X-Remote-${name}`),
  ...["User", "Email", "Name", "Fullname"].map((name) => `X-Webauth-${name}`),
];

/** The format is that of `--alpha-config`, because flags cannot name headers. */
function configOf({ login, groups }: Client, upstream: string): string {
  const config = {
    server: { bindAddress: `0.0.0.0:${proxyPort}` },
    upstreamConfig: {
      proxyRawPath: true,
      upstreams: [{ id: "app", path: "/", uri: upstream, timeout: "10m" }],
    },
    // The proxy removes each of them from a request, also on open paths.
    injectRequestHeaders: [
      ...Object.entries(identityHeaders).map(([name, claim]) => ({
        name,
        values: [{ claimSource: { claim } }],
      })),
      ...removedHeaders.map((name) => ({ name })),
    ],
    providers: [
      {
        id: "login",
        provider: "oidc",
        clientID: login.clientId,
        clientSecretFile: `${directory}/${login.secret.key}`,
        loginURL: login.authorization,
        redeemURL: login.token,
        profileURL: login.userinfo,
        scope: login.scopes.join(" "),
        allowedGroups: groups,
        code_challenge_method: "S256",
        ...(login.roots && { caFiles: [`${directory}/ca.crt`], useSystemTrustStore: true }),
        oidcConfig: {
          issuerURL: login.issuer,
          // With discovery, the proxy would not start while the provider is unreachable.
          skipDiscovery: true,
          jwksURL: login.jwks,
          groupsClaim: login.groupsClaim,
          emailClaim: "email",
          userIDClaim: "email",
          audienceClaims: ["aud"],
          // PKCE binds the code to the browser. Keycloak's renewed tokens have no nonce, so with this check one
          // failed renewal would end a valid session.
          insecureSkipNonce: true,
          // Groups decide. Keycloak and Authentik call the addresses that an administrator enters unverified.
          insecureAllowUnverifiedEmail: true,
        },
      },
    ],
  };
  // The proxy would replace `$NAME` by a variable.
  return JSON.stringify(config, undefined, 2).replaceAll("$", String.raw`\u0024`);
}

const literally = (text: string): string => text.replaceAll(/[.+]/g, String.raw`\$&`);

const openPattern = (path: string): string =>
  path.endsWith("/*") ? `^${literally(path.slice(0, -1))}` : `^${literally(path)}$`;

/** oauth2-proxy for a client, and the ConfigMap that it mounts. */
export function proxyOf(
  client: Client,
  upstream: string,
  open: readonly string[] = [],
): { readonly container: Required<AppProxy>; readonly configMap: PlannedObject } {
  const { secret, roots } = client.login;
  const data = { "config.yaml": configOf(client, upstream), ...(roots && { "ca.crt": roots }) };
  const digest = createHash("sha256").update(JSON.stringify(data)).digest("hex");
  return {
    configMap: kubernetesObject({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: secret.name },
      data,
    }),
    container: {
      name: "login-proxy",
      image: images.oauth2Proxy,
      port: proxyPort,
      memoryMiB: 32,
      // No `--reverse-proxy`: a client could then choose the path that is compared with the open ones.
      args: [
        `--alpha-config=${directory}/config.yaml`,
        "--email-domain=*",
        "--skip-provider-button",
        // The defaults would hide paths of the application.
        "--ping-path=/oauth2/ping",
        "--ready-path=/oauth2/ready",
        // The prefix keeps other hosts of the domain from setting it.
        "--cookie-name=__Host-login",
        "--cookie-samesite=lax",
        "--cookie-refresh=4m",
        "--cookie-csrf-per-request",
        "--cookie-csrf-per-request-limit=5",
        "--request-logging=false",
        ...open.map((path) => `--skip-auth-route=${openPattern(path)}`),
      ],
      // It restarts the pods when the files change.
      env: { CONFIG_DIGEST: digest },
      secrets: { OAUTH2_PROXY_COOKIE_SECRET: { name: secret.name, key: cookieKey } },
      files: { directory, configMap: secret.name, secret: secret.name },
    },
  };
}
