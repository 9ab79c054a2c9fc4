import { contentsOf, type Received } from "../../config/features/requests";
import type { CoreSettings } from "../../config/schema";
import type { ValidParts } from "../../config/validParts";
import { valueAt } from "../../config/values";
import { coreRequests } from "./coreClients";
import { kubectlClient } from "./kubernetes";
import { isAuthentik } from "./provider";
import { type Login, loginFor, type LoginRequest, namespace } from "./requests";
import { type AppLogin, appLoginSchema, type LoginSettings } from "./schema";

/** The key `login` of an application. */
export interface LoginOfApp extends AppLogin {
  readonly app: string;
  readonly entry: ValidParts<CoreSettings["apps"][number]>;
  /** Of the entry in the stack file. */
  readonly path: string;
  readonly hostnames: readonly string[];
}

/** A client at the provider. */
export interface Client {
  readonly title: string;
  readonly mode: AppLogin["mode"];
  /** Its scopes are those of this client. */
  readonly login: Login;
  readonly groups: readonly string[];
  /** A final `*` stands for any rest. */
  readonly redirectUris: readonly string[];
  readonly url: string | undefined;
  readonly isPublic: boolean;
  /** Of its Secret. */
  readonly namespace: string | undefined;
}

export const callbackPath = "/oauth2/callback";

/** The applications with a valid name and a valid key `login`. */
export const appLoginsOf = ({
  apps = [],
}: ValidParts<Pick<CoreSettings, "apps">>): readonly LoginOfApp[] =>
  apps.flatMap((entry, index) => {
    const app = entry?.name ?? entry?.use;
    const { data } = appLoginSchema.safeParse(valueAt(entry, "login"));
    if (entry === undefined || app === undefined || data === undefined || data === false) return [];
    return {
      ...(typeof data === "string" ? { mode: data } : data),
      app,
      entry,
      path: `apps[${index}]`,
      hostnames: [entry.hostname ?? []].flat().filter((name) => name !== undefined),
    };
  });

type Wanted = Omit<Client, "login" | "groups"> & Pick<AppLogin, "scopes">;

function clientOf(
  { client, groups, scopes = [], ...wanted }: Wanted & Pick<LoginRequest, "client" | "groups">,
  own: LoginSettings,
  core: CoreSettings,
): Client {
  const login = loginFor(own, client, core);
  // A proxy checks the groups again at each refresh. Authentik issues a refresh token only with this scope.
  const refresh = wanted.mode === "proxy" && isAuthentik(login.issuer) ? ["offline_access"] : [];
  return {
    ...wanted,
    login: { ...login, scopes: [...new Set([...login.scopes, ...scopes, ...refresh])] },
    groups: [...new Set(groups ?? [own.adminGroup, own.userGroup])],
  };
}

export function appClient(
  { app, mode, hostnames, groups, scopes, redirects = ["/*"] }: LoginOfApp,
  own: LoginSettings,
  core: CoreSettings,
): Client {
  const origins = hostnames.map((hostname) => `https://${hostname}`);
  const redirectUris = (mode === "proxy" ? [callbackPath] : redirects).flatMap((target) =>
    target.startsWith("/") ? origins.map((origin) => origin + target) : [target],
  );
  const names = { client: `app-${app}`, title: app, namespace: app, url: origins[0] };
  return clientOf({ ...names, mode, groups, scopes, redirectUris, isPublic: false }, own, core);
}

export function requestedClient(
  request: LoginRequest,
  own: LoginSettings,
  core: CoreSettings,
): Client {
  const { client, title, mode, groups } = request;
  const rest =
    mode === "proxy"
      ? {
          redirectUris: [`https://${request.hostname}${callbackPath}`],
          url: `https://${request.hostname}`,
          namespace,
          isPublic: false,
        }
      : {
          redirectUris: request.redirectUris,
          scopes: request.scopes === undefined ? [] : [...request.scopes],
          url: request.url,
          namespace: request.namespace,
          isPublic: request.isPublic === true,
        };
  return clientOf({ client, title, mode, groups, ...rest }, own, core);
}

/** What the platform and the other features ask of the login. */
export function requestsOf(
  own: LoginSettings,
  core: CoreSettings,
  received: Received<"login">,
): readonly LoginRequest[] {
  const requests = contentsOf(received);
  const more = requests.flatMap((one) => (one.mode === "kubectl" ? one.groups : []));
  return [
    ...coreRequests(own, core).map((one) =>
      one.client === kubectlClient ? { ...one, groups: [...(one.groups ?? []), ...more] } : one,
    ),
    ...requests.filter((one) => one.mode !== "kubectl"),
  ];
}

/** All clients: those of the requests, then those of the applications. */
export const clientsOf = (
  own: LoginSettings,
  core: CoreSettings,
  received: Received<"login">,
): readonly Client[] => [
  ...requestsOf(own, core, received).map((request) => requestedClient(request, own, core)),
  ...appLoginsOf(core).map((one) => appClient(one, own, core)),
];

/** The key below `apps:` that has the secret of a client. */
export const storedSecretOf = ({ login }: Client): string => `login-${login.clientId}`;
