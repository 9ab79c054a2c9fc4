import { upstreamOf } from "../../apps/model/external";
import type { AppExtension } from "../../../config/model/plans/plan";
import type { App } from "../../apps/model/apps";
import type { CoreSettings } from "../../../config/sections/settings";
import { appClient, type Client, wantedLogin } from "./clients";
import { appBindings } from "./kubernetes";
import { proxyOf } from "./proxy";
import type { LoginKey, LoginSettings } from "./schema";

function variablesOf({ login, groups, redirectUris }: Client): Readonly<Record<string, string>> {
  const redirect = redirectUris.find((uri) => !uri.endsWith("*"));
  return {
    OIDC_ISSUER: login.issuer,
    OIDC_DISCOVERY_URL: login.discovery,
    OIDC_CLIENT_ID: login.clientId,
    OIDC_AUTHORIZATION_URL: login.authorization,
    OIDC_TOKEN_URL: login.token,
    OIDC_USERINFO_URL: login.userinfo,
    OIDC_JWKS_URL: login.jwks,
    OIDC_LOGOUT_URL: login.logout ?? "",
    OIDC_SCOPES: login.scopes.join(" "),
    OIDC_GROUPS_CLAIM: login.groupsClaim,
    OIDC_ADMIN_GROUP: login.adminGroup,
    OIDC_USER_GROUP: login.userGroup,
    OIDC_ALLOWED_GROUPS: groups.join(","),
    ...(redirect !== undefined && { OIDC_REDIRECT_URI: redirect }),
    ...(login.roots !== undefined && { OIDC_CA_PEM: login.roots }),
  };
}

/** The variables of its client, or a proxy in its pod. */
function loginExtension(
  app: App & LoginKey,
  own: LoginSettings,
  core: CoreSettings,
): AppExtension | undefined {
  const wanted = wantedLogin(app);
  if (wanted === undefined) return undefined;
  const client = appClient(wanted, own, core);
  const { destinations: hosts, secret, roots } = client.login;
  if (wanted.mode === "oidc") {
    return {
      env: variablesOf(client),
      secrets: { OIDC_CLIENT_SECRET: secret },
      hosts,
      ...(roots && { roots }),
    };
  }
  const { container, configMap } = proxyOf(client, upstreamOf(app), wanted.open);
  return { proxy: container, objects: [configMap], hosts };
}

/** Its login, and the roles of groups in its namespace. */
export function extendApp(
  app: App & LoginKey,
  own: LoginSettings,
  core: CoreSettings,
): AppExtension | undefined {
  const extension = loginExtension(app, own, core);
  const bindings = appBindings(own, app.name);
  if (bindings.length === 0) return extension;
  return { ...extension, objects: [...(extension?.objects ?? []), ...bindings] };
}
