import { authorityOf } from "../../../config/names/clusterIssuer";
import { gatewayNames } from "../../../config/model/cluster/hostnames";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { CoreSettings } from "../../../config/sections/settings";
import { firstAdministrator } from "./authentik/blueprint";
import { appLoginsOf, type Client, storedSecretOf } from "./clients";
import { hasOwnOidc } from "./oidcCheck";
import { issuerOf } from "./provider";
import type { LoginSettings } from "./schema";

function clientToCreate(client: Client): readonly string[] {
  const { login, redirectUris, groups, isPublic } = client;
  const secret = `secret: hybrid secret set apps:${storedSecretOf(client)}`;
  return [
    `  ${login.clientId}: ${isPublic ? "public, with PKCE" : secret}`,
    `    redirect URIs: ${redirectUris.join(" ")}`,
    `    scopes: ${login.scopes.join(" ")}`,
    `    groups: ${groups.join(", ")}`,
  ];
}

/** What keeps people from logging in, or lets them past the login. */
function notesOf(own: LoginSettings, core: CoreSettings): readonly string[] {
  const { hostname } = new URL(issuerOf(own, "client"));
  const isInCluster = own.provider === undefined || gatewayNames(core).includes(hostname);
  const isUntrusted =
    isInCluster && core.gateway.proxy === undefined && authorityOf(core.certificates) === "staging";
  const isAway = own.provider === undefined && topologyOf(core).core === "vps";
  return [
    ...(isUntrusted
      ? [
          "No login works yet: clients reject staging certificates. Set 'environment: production' in hybrid:certificates",
        ]
      : []),
    ...appLoginsOf(core).flatMap((appLogin) => {
      const { app: name, mode } = appLogin;
      const { access, ports = [] } = core.apps.find((app) => app.name === name) ?? {};
      const published = ports
        .filter(({ publish = false }) => publish !== false)
        .map(({ port, to }) => (to === undefined ? String(port) : `${port}-${to}`));
      return [
        ...(mode === "oidc" && !hasOwnOidc(appLogin)
          ? [
              `${name}: 'login: oidc' keeps nobody out unless the application asks for the login. If it does not, use 'proxy'`,
            ]
          : []),
        ...(isAway && access === "home"
          ? [`${name} has 'access: home', but nobody can log in while the internet is down`]
          : []),
        ...[...new Set(mode === "proxy" ? published : [])].map(
          (port) =>
            `${name}: port ${port} is open to the ${access === "home" ? "LAN" : "internet"} without the login`,
        ),
      ];
    }),
  ];
}

export function summaryOf(
  own: LoginSettings,
  core: CoreSettings,
  clients: readonly Client[],
): readonly string[] {
  const { provider, hostname = "", people } = own;
  const ids = clients.map(({ login }) => login.clientId).join(", ") || "none";
  const lines =
    provider === undefined
      ? [
          `Authentik at https://${hostname}; people: ${people.length}; clients: ${ids}`,
          `A link for a new password, which ends the old one: hybrid login link ${people[0]?.username ?? firstAdministrator}`,
        ]
      : [
          `Create these clients at ${provider.issuer}, with RS256 and the claim '${provider.groupsClaim}' in the ID token and the user info:`,
          ...clients.flatMap(clientToCreate),
          `Require a second factor of the group ${own.adminGroup} there: docs/features/login.md#require-a-second-factor`,
        ];
  return [...lines, ...notesOf(own, core)];
}
