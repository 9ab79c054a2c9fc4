import { type CaddyRoute, type Handler, reject, seconds } from "./caddyDocument";
import { corsRoutes, preflightRoutes } from "./caddyErrors";
import { clientIdHeader, type FileReader } from "./caddyKeys";
import { clientIdPattern, keyDirectories } from "./keyScript";
import { healthPaths, type Route, routes } from "./routes";
import type { ProxyEnvironment, ProxySettings } from "./settings";

export interface CaddySettings extends ProxySettings {
  /** Time for a client to send a complete request, including uploads of models. */
  readonly requestSeconds: number;
}

export interface CaddyEnvironment extends ProxyEnvironment {
  /** Directory that contains `keyDirectories`. */
  readonly keys: string;
  readonly reader: FileReader;
}

const rejectUnless = (match: Readonly<Record<string, unknown>>, status: number): CaddyRoute => ({
  match: [{ not: [match] }],
  handle: [reject(status)],
});
const clientIdMatcher = (pattern: string) => ({
  header_regexp: { [clientIdHeader]: { name: "client", pattern } },
});
const requireMethod = (methods: readonly string[]): CaddyRoute =>
  rejectUnless({ method: methods }, 405);

/**
 * Forwards a request to the model server with the given URI. Caddy forwards each part of a streamed
 * response immediately. Do not set `flush_interval` to a negative value: the model server would then
 * continue when a client disconnects.
 */
function forwardToModelServer(
  uri: string,
  { modelServer: dial }: CaddyEnvironment,
  silenceSeconds: number,
): readonly Handler[] {
  return [
    // Without this reset, Caddy keeps the client's spelling of an equivalent path.
    { handler: "rewrite", path_regexp: [{ find: "^.*$", replace: "/" }] },
    { handler: "rewrite", uri },
    {
      handler: "reverse_proxy",
      upstreams: [{ dial }],
      transport: {
        protocol: "http",
        dial_timeout: "5s",
        response_header_timeout: seconds(silenceSeconds),
        // Requests no compressed responses.
        compression: false,
      },
      headers: {
        request: {
          // The model server receives no API keys and no origins.
          delete: [
            "Authorization",
            "X-Api-Key",
            "Origin",
            "Cookie",
            "Referer",
            clientIdHeader,
            "X-Forwarded-*",
            "Accept-Encoding",
            "Via",
          ],
          set: { Host: ["localhost:11434"], "User-Agent": [""] },
        },
        response: { delete: ["Access-Control-*", "Via"] },
      },
    },
  ];
}

/** Rejects requests with a larger `Content-Length`, and aborts larger requests without one. */
const limitBodySize = (bytes: number): readonly CaddyRoute[] => {
  const length = "{http.request.header.Content-Length}";
  return [
    {
      match: [{ expression: `${length}.matches("^[0-9]+$") && int(${length}) > ${String(bytes)}` }],
      handle: [reject(413)],
    },
    { handle: [{ handler: "request_body", max_size: bytes }] },
  ];
};

function caddyRoute(
  { path, rest, methods, role, isUpload }: Route,
  settings: CaddySettings,
  environment: CaddyEnvironment,
): CaddyRoute {
  const pattern = rest === undefined ? `^${path}$` : `^${path}(${rest})$`;
  // The question mark removes the query string, which no route uses.
  const uri = rest === undefined ? `${path}?` : `${path}{http.regexp.path.1}?`;
  return {
    match: [{ path_regexp: { name: "path", pattern } }],
    terminal: true,
    handle: [
      {
        handler: "subroute",
        routes: [
          ...(role === "admin"
            ? [rejectUnless(clientIdMatcher(`^${keyDirectories.admin}/`), 403)]
            : []),
          requireMethod(methods),
          ...(isUpload ? [] : limitBodySize(settings.requestMiB * 1_048_576)),
          { handle: forwardToModelServer(uri, environment, settings.silenceSeconds) },
        ],
      },
    ],
  };
}

/** Sets `clientIdHeader` of the request to the response header of the authentication server. */
const authenticate = (socket: string): Handler => ({
  handler: "reverse_proxy",
  upstreams: [{ dial: `unix/${socket}` }],
  rewrite: { method: "GET", uri: "/" },
  handle_response: [
    {
      match: { status_code: [2] },
      routes: [
        {
          handle: [
            {
              handler: "headers",
              request: {
                set: { [clientIdHeader]: [`{http.reverse_proxy.header.${clientIdHeader}}`] },
              },
            },
          ],
        },
      ],
    },
    { routes: [{ handle: [reject(500)] }] },
  ],
});

const healthRoutes = (environment: CaddyEnvironment): readonly CaddyRoute[] => [
  {
    match: [{ path_regexp: { pattern: `^${healthPaths.alive}$` } }],
    terminal: true,
    handle: [{ handler: "static_response", status_code: 200, body: "alive" }],
  },
  {
    match: [{ path_regexp: { pattern: `^${healthPaths.ready}$` } }],
    terminal: true,
    handle: [
      {
        handler: "subroute",
        routes: [
          requireMethod(["GET", "HEAD"]),
          ...limitBodySize(1_024),
          { handle: forwardToModelServer("/?", environment, 5) },
        ],
      },
    ],
  },
];

/** Adds the client id to the access log, which contains this variable. */
const logClientId: Handler = {
  handler: "map",
  source: `{http.request.header.${clientIdHeader}}`,
  destinations: ["{http.auth.user.id}"],
  mappings: [],
  defaults: [`{http.request.header.${clientIdHeader}}`],
};

/**
 * Routes of the public server. They authenticate the client, check its role and forward the request.
 *
 * @param authenticationSocket Unix socket of the server that responds with `clientIdHeader`
 */
export const modelRoutes = (
  settings: CaddySettings,
  environment: CaddyEnvironment,
  authenticationSocket: string,
): readonly CaddyRoute[] => [
  { handle: [{ handler: "headers", response: { deferred: true, delete: ["Server"] } }] },
  ...corsRoutes(settings.origins),
  ...preflightRoutes(settings.origins),
  ...healthRoutes(environment),
  { handle: [authenticate(authenticationSocket), logClientId] },
  rejectUnless(clientIdMatcher(clientIdPattern), 401),
  ...routes.map((route) => caddyRoute(route, settings, environment)),
  { handle: [reject(404)] },
];
