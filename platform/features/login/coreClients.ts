import type { CoreLogin, CoreLogins } from "../../../config/model/plans/coreLogin";
import type { CoreSettings } from "../../../config/sections/settings";
import { vaultRedirectUris } from "../../../config/sections/vault";
import { kubectlRequest } from "./kubernetes";
import { isAuthentik, issuerOf } from "./provider";
import { authentikPods, type ClientRequest, type Login } from "./requests";
import type { LoginSettings } from "./schema";

/* The clients of the core. Each has the name of its service, and of that service's namespace. */

/** Vault keeps a provider of its own. The owner configures the login of an external one. */
const vaultRequest = (own: LoginSettings, { vault }: CoreSettings): ClientRequest | undefined =>
  vault.oidc === undefined && vault.external === undefined
    ? {
        mode: "oidc",
        client: "vault",
        namespace: "vault",
        title: "Vault",
        redirectUris: vaultRedirectUris,
        groups: [own.adminGroup],
      }
    : undefined;

/** The model proxy keeps a provider of its own, and its API keys. */
function inferenceRequest(own: LoginSettings, core: CoreSettings): ClientRequest | undefined {
  const { hostname, proxy } = core.inference;
  if (hostname === undefined || proxy.kind !== "oauth2-proxy") return undefined;
  if (proxy.issuerUrl !== undefined || proxy.clientId !== undefined) return undefined;
  return {
    mode: "oidc",
    client: "inference",
    namespace: "inference",
    title: "Models",
    url: `https://${hostname}/oauth2/sign_in`,
    redirectUris: [`https://${hostname}/oauth2/callback`],
    groups: [own.adminGroup, own.userGroup, proxy.adminGroup ?? own.adminGroup],
    // Authentik issues a refresh token only with this scope.
    scopes: isAuthentik(issuerOf(own, "inference")) ? ["offline_access"] : [],
  };
}

export const coreRequests = (own: LoginSettings, core: CoreSettings): readonly ClientRequest[] =>
  [kubectlRequest(own), vaultRequest(own, core), inferenceRequest(own, core)].filter(
    (request) => request !== undefined,
  );

export function coreLoginsOf(
  clients: readonly { readonly login: Login; readonly groups: readonly string[] }[],
): CoreLogins {
  const entries = (["vault", "inference"] as const).flatMap((service) =>
    clients
      .filter(({ login }) => login.clientId === service)
      .map(({ login, groups }): [string, CoreLogin] => [
        service,
        { ...login, groups, ...(login.isOwn && { pods: authentikPods }) },
      ]),
  );
  return Object.fromEntries(entries);
}
